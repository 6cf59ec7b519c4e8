package io.tamada.dcs.raft.wire;

import java.io.IOException;

/// The other side knows the password, but holds the data of another group.
final class ForeignGroupException extends IOException {

    private static final long serialVersionUID = 1;

    ForeignGroupException(GroupId ours, GroupId theirs) {
        super("it belongs to Raft group " + theirs + " and this node to " + ours);
    }
}
