package io.tamada.dcs.raft.wire;

import java.io.IOException;

/// Thrown when the peer knows the password but belongs to another Raft group.
final class ForeignGroupException extends IOException {

    private static final long serialVersionUID = 1;

    ForeignGroupException(GroupId ours, GroupId theirs) {
        super("the peer belongs to Raft group " + theirs + " and this node to " + ours);
    }
}
