package io.tamada.ha.runtime;

import io.tamada.ha.model.ClusterView;
import io.tamada.ha.model.ConfigDocument;
import io.tamada.ha.model.Lineage;
import io.tamada.ha.model.LocalPostgres;
import io.tamada.ha.model.MemberName;
import io.tamada.ha.model.MemberRole;
import io.tamada.ha.model.MemberStatus;
import io.tamada.ha.model.PeerAnswer;
import io.tamada.ha.model.PostgresState;
import io.tamada.ha.model.SystemId;
import io.tamada.ha.model.Versioned;
import io.tamada.ha.policy.TaskView;
import io.tamada.ha.upgrade.LocalState;
import io.tamada.ha.upgrade.UpgradeCodec;
import io.tamada.ha.upgrade.UpgradeControl;
import io.tamada.ha.upgrade.UpgradeRecord;
import io.tamada.ha.upgrade.UpgradeView;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Observes a major upgrade, and hides the timelines and positions of members with the other
/// version, which cannot be compared. Without an upgrade it reads no file in a routine cycle.
final class UpgradeObserver {
    private final MemberName me;
    private final @Nullable UpgradeControl control;
    private @Nullable Versioned<ConfigDocument> stored;
    private volatile @Nullable UpgradeRecord record;
    private @Nullable SystemId cluster;
    private @Nullable LocalState local;

    UpgradeObserver(EngineContext context) {
        me = context.name();
        control = context.postgres() instanceof UpgradeControl upgradable ? upgradable : null;
    }

    /// Reads the upgrade record from a view of the DCS. Returns the view without the timelines and
    /// positions of members that have the other major version.
    ClusterView filterView(ClusterView view) {
        cluster = view.systemId();
        if (control != null && !Objects.equals(view.upgrade(), stored)) {
            stored = view.upgrade();
            record = UpgradeCodec.decode(view);
        }
        if (record == null) {
            return view;
        }
        List<MemberStatus> outsiders =
                view.members().values().stream()
                        .filter(member -> hasOtherVersion(member.name()))
                        .map(UpgradeObserver::withoutData)
                        .toList();
        return outsiders.isEmpty() ? view : view.toBuilder().members(outsiders).build();
    }

    private boolean hasOtherVersion(MemberName name) {
        UpgradeRecord known = record;
        return known != null && !name.equals(me) && known.mayHaveOtherVersion(name);
    }

    private static MemberStatus withoutData(MemberStatus member) {

        return member.toBuilder()
                .state(PostgresState.STOPPED)
                .role(MemberRole.UNINITIALIZED)
                .position(null)
                .received(null)
                .replayed(null)
                .replicationState(null)
                .timeline(null)
                .extra(
                        member.extra().toBuilder()
                                .dataTimeline(null)
                                .lineage(Lineage.UNKNOWN)
                                .build())
                .build();
    }

    /// Returns the responses of peers, in which members with the other major version appear to have
    /// no data.
    Map<MemberName, PeerAnswer> filterAnswers(Map<MemberName, PeerAnswer> answers) {
        Map<MemberName, PeerAnswer> all = new HashMap<>(answers);
        all.replaceAll((name, answer) ->
                hasOtherVersion(name)
                        ? new PeerAnswer.Silent("it has data of another major version", true)
                        : answer);
        return all;
    }

    /// Whether all servers must stop for a change of the major version, so that no primary gets
    /// failsafe consent. Thread-safe.
    boolean isTakeover() {
        UpgradeRecord known = record;
        return known != null && known.phase().isTakeover();
    }

    /// Reads the local state, after the step and the probe.
    ///
    /// @param dcsSeen whether the DCS has responded in this cycle
    UpgradeView observe(
            UpgradeView.@Nullable Run step, TaskView task, LocalPostgres postgres, boolean dcsSeen)
            throws InterruptedException {
        if (control == null) {
            return UpgradeView.NONE;
        }
        UpgradeRecord known = record;
        LocalState before = local;
        boolean plain =
                before != null
                        && before.work() == null
                        && before.error() == null
                        && step == null
                        && (known == null
                                ? !(postgres instanceof LocalPostgres.NoData)
                                : postgres.systemId() != null);
        LocalState now =
                plain ? LocalState.of(null, postgres.systemId()) : control.upgradeState(known);
        if (now.error() != null && before != null && step == null) {
            // Keep the last known state. The storage rules handle a failing disk.
            now = before;
        }
        local = now;
        boolean empty =
                postgres instanceof LocalPostgres.NoData(String problem)
                        && problem == null
                        && !(task instanceof TaskView.Running);
        boolean orphaned =
                dcsSeen
                        && stored == null
                        && empty
                        && (now.work() != null || now.programsFor() != null)
                        && (!now.stage().isSettled()
                                || cluster == null
                                || !cluster.value().equals(now.programsFor()));
        return new UpgradeView(known, cluster, now, orphaned, step);
    }
}
