package io.tamada.ha.policy.state;

import io.tamada.ha.model.Lsn;
import io.tamada.ha.model.MemberName;
import io.tamada.ha.model.Tags;
import org.jspecify.annotations.Nullable;

/// A standby, as described by its row in `pg_stat_replication` and by its member key.
public record StandbyRow(
        MemberName name,
        Tags tags,
        boolean mayLead,
        @Nullable String site,
        String syncState,
        Lsn position) {

    boolean isSynchronous() {
        return syncState.equals("sync") || syncState.equals("quorum");
    }
}
