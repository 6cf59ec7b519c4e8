package io.tamada.dcs.raft;

import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.option.RaftMetaStorageOptions;
import com.alipay.sofa.jraft.option.RaftOptions;
import com.alipay.sofa.jraft.storage.impl.LocalRaftMetaStorage;

/// Stores the term and the vote in the library's file, and also records them in
/// [AcknowledgedState].
final class RecordedVotes extends LocalRaftMetaStorage {
    private final AcknowledgedState acknowledged;

    RecordedVotes(String path, RaftOptions options, AcknowledgedState acknowledged) {
        super(path, options);
        this.acknowledged = acknowledged;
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
            acknowledged.stored(AcknowledgedState.Vote.of(getTerm(), getVotedFor()));
        }
        return stored;
    }
}
