package io.tamada.ha.health;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.ha.health.Objection.Reason;
import io.tamada.ha.health.internal.Eligibility;
import io.tamada.ha.model.ClusterSettings;
import io.tamada.ha.model.ClusterStatus;
import io.tamada.ha.model.ClusterView;
import io.tamada.ha.model.ConfigDocument;
import io.tamada.ha.model.Lineage;
import io.tamada.ha.model.Lsn;
import io.tamada.ha.model.MemberName;
import io.tamada.ha.model.MemberStatus;
import io.tamada.ha.model.PeerAnswer;
import io.tamada.ha.model.SyncState;
import io.tamada.ha.model.Tags;
import io.tamada.ha.model.Timeline;
import io.tamada.ha.model.TimelineHistory;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class EligibilityTest {

    private static final MemberName B = MemberName.of("b");

    private final ClusterView.Builder view =
            ClusterView.builder()
                    .member(MemberStatus.builder(B).replicationState("streaming").build())
                    .status(ClusterStatus.UNKNOWN.withOptime(Lsn.of(5_000_000)))
                    .history(
                            new TimelineHistory(
                                    List.of(
                                            new TimelineHistory.Switch(
                                                    Timeline.FIRST,
                                                    Lsn.of(900),
                                                    "promoted",
                                                    null,
                                                    null))));

    private static PeerAnswer at(long position, @Nullable Timeline timeline) {
        return new PeerAnswer.Answered(
                true,
                Lsn.of(position),
                timeline,
                Tags.NONE,
                false,
                null,
                false,
                Lineage.UNKNOWN,
                Set.of());
    }

    private List<Objection> objections(Map<String, Object> config, PeerAnswer answer) {
        return Eligibility.of(view.build(), ClusterSettings.of(ConfigDocument.of(config)))
                .objections(B, answer);
    }

    @Test
    void the_lag_limit_is_inclusive() {
        assertThat(objections(Map.of(), at(5_000_000 - 1_048_576, Timeline.of(2)))).isEmpty();
        assertThat(objections(Map.of(), at(5_000_000 - 1_048_577, Timeline.of(2))))
                .extracting(Objection::reason)
                .containsExactly(Reason.LAG);
    }

    @Test
    void every_objection_is_reported() {
        view.member(MemberStatus.builder(B).build())
                .sync(SyncState.of(MemberName.of("a"), List.of(), 0));
        PeerAnswer answer =
                new PeerAnswer.Answered(
                        true,
                        Lsn.of(901),
                        Timeline.FIRST,
                        new Tags(Map.of("nofailover", true)),
                        true,
                        null,
                        false,
                        Lineage.UNKNOWN,
                        Set.of());
        assertThat(objections(Map.of("synchronous_mode", true, "check_timeline", true), answer))
                .extracting(o -> o.reason().code())
                .containsExactly(
                        "nofailover",
                        "obstacle",
                        "not_synchronous",
                        "no_wal",
                        "lag",
                        "old_timeline",
                        "diverged");
    }

    @Test
    void an_unknown_timeline_matters_only_with_check_timeline() {
        assertThat(objections(Map.of(), at(5_000_000, null))).isEmpty();
        assertThat(objections(Map.of("check_timeline", true), at(5_000_000, null)))
                .containsExactly(
                        new Objection(
                                Reason.OLD_TIMELINE,
                                "is on an unknown timeline, behind the cluster timeline 2"));
    }

    @Test
    void commits_after_a_second_recovery_to_an_earlier_point_need_its_timeline() {
        view.history(
                        new TimelineHistory(
                                List.of(
                                        new TimelineHistory.Switch(
                                                Timeline.FIRST, Lsn.of(900), "", null, null),
                                        new TimelineHistory.Switch(
                                                Timeline.of(2), Lsn.of(500), "", null, null))))
                .status(ClusterStatus.UNKNOWN.withOptime(Lsn.of(700)).withAcknowledged(Lsn.of(700)))
                .sync(SyncState.of(MemberName.of("a"), List.of(B), 0));

        assertThat(objections(Map.of("synchronous_mode", true), at(800, Timeline.FIRST)))
                .extracting(Objection::reason)
                .contains(Reason.OLD_TIMELINE, Reason.DIVERGED);
    }

    @Test
    void a_standby_cluster_ignores_the_history() {
        assertThat(
                        objections(
                                Map.of("standby_cluster", Map.of("host", "source")),
                                at(5_000_000, Timeline.FIRST)))
                .isEmpty();
    }

    @Test
    void archive_recovery_counts_as_receiving_wal_only_with_nostream() {
        MemberStatus.Builder restoring =
                MemberStatus.builder(B).replicationState("in archive recovery");
        assertThat(Eligibility.receivesWal(restoring.build())).isFalse();
        assertThat(
                        Eligibility.receivesWal(
                                restoring.tags(new Tags(Map.of("nostream", true))).build()))
                .isTrue();
    }
}
