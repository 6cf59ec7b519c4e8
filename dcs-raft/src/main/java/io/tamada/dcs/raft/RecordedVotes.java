package io.tamada.dcs.raft;

import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.option.RaftMetaStorageOptions;
import com.alipay.sofa.jraft.option.RaftOptions;
import com.alipay.sofa.jraft.storage.impl.LocalRaftMetaStorage;

/// Stores the term and the vote in the library's file, and also records them in [Promises].
final class RecordedVotes extends LocalRaftMetaStorage {
    private final Promises promises;

    RecordedVotes(String path, RaftOptions options, Promises promises) {
        super(path, options);
        this.promises = promises;
    }

    @Override
    public boolean init(RaftMetaStorageOptions options) {
        return recorded(super.init(options));
    }

    @Override
    public boolean setTerm(long term) {
        return recorded(super.setTerm(term));
    }

    @Override
    public boolean setVotedFor(PeerId candidate) {
        return recorded(super.setVotedFor(candidate));
    }

    @Override
    public boolean setTermAndVotedFor(long term, PeerId candidate) {
        return recorded(super.setTermAndVotedFor(term, candidate));
    }

    private boolean recorded(boolean stored) {
        if (stored) {
            promises.stored(Promises.Vote.of(getTerm(), getVotedFor()));
        }
        return stored;
    }
}
