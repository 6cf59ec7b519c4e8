package io.tamada.ha.runtime;

import io.tamada.ha.model.LocalPostgres;
import io.tamada.ha.model.Tags;
import io.tamada.ha.policy.Observation;
import io.tamada.ha.policy.state.UpgradeState;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;

/// What a member shows while a major upgrade has suspended its failover rules.
final class SuspendedStatus {
    private static final LocalPostgres OUT_OF_SERVICE =
            new LocalPostgres.Stopped(null, false, true, false, null);

    private SuspendedStatus() {}

    /// Data that may have another version than the cluster shows no timeline or position, and gets
    /// no clients.
    static LocalPostgres postgres(Observation seen) {
        LocalPostgres postgres = seen.postgres();
        boolean serves =
                postgres.isUp()
                        && (postgres.mayAcceptWrites()
                                || Objects.equals(postgres.systemId(), seen.upgrade().cluster()));
        return serves ? postgres : OUT_OF_SERVICE;
    }

    /// No election waits for this member, and the others drop its slot once it needs no WAL.
    static Tags tags(Tags own, UpgradeState state) {
        Map<String, Object> tags = new LinkedHashMap<>(own.all());
        tags.put("nofailover", true);
        tags.put(
                "nostream",
                own.noStream()
                        || state.activity().kind() == UpgradeState.Activity.Kind.HELD_WITHOUT_WAL);
        return new Tags(tags);
    }
}
