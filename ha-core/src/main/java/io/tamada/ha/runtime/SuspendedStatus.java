package io.tamada.ha.runtime;

import io.tamada.ha.model.LocalPostgres;
import io.tamada.ha.model.Tags;
import io.tamada.ha.policy.Observation;
import io.tamada.ha.policy.state.UpgradeState;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;

/// The status that a member publishes while a major upgrade has suspended its failover rules.
final class SuspendedStatus {
    private static final LocalPostgres OUT_OF_SERVICE =
            new LocalPostgres.Stopped(null, false, true, false, null);

    private SuspendedStatus() {}

    /// Returns the server state to publish. A server whose data may have another major version than
    /// the cluster is reported as stopped, so that it shows no timeline or position and gets no
    /// clients.
    static LocalPostgres postgres(Observation seen) {
        LocalPostgres postgres = seen.postgres();
        boolean serves =
                postgres.isUp()
                        && (postgres.mayAcceptWrites()
                                || Objects.equals(postgres.systemId(), seen.upgrade().cluster()));
        return serves ? postgres : OUT_OF_SERVICE;
    }

    /// Returns the tags to publish. With `nofailover`, no election waits for this member. With
    /// `nostream`, which is set once it needs no WAL, the other members drop its slot.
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
