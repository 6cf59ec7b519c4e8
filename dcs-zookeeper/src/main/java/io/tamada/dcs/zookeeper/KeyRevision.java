package io.tamada.dcs.zookeeper;

import io.tamada.ha.model.Revision;
import org.apache.zookeeper.data.Stat;
import org.jspecify.annotations.Nullable;

/// A key's version together with the identity of its node. The version alone is ambiguous, because
/// a recreated node starts again at 0.
///
/// @param created the transaction that created the node
/// @param version the version of its value
record KeyRevision(long created, int version) {

    static KeyRevision of(Stat stat) {
        return new KeyRevision(stat.getCzxid(), stat.getVersion());
    }

    /// Returns null for a revision that this backend did not issue.
    static @Nullable KeyRevision parse(Revision revision) {
        String text = revision.value();
        if (!text.matches("[0-9]{1,18}\\.[0-9]{1,9}")) {
            return null;
        }
        int dot = text.indexOf('.');
        return new KeyRevision(
                Long.parseLong(text, 0, dot, 10),
                Integer.parseInt(text, dot + 1, text.length(), 10));
    }

    Revision token() {
        return new Revision(created + "." + version);
    }
}
