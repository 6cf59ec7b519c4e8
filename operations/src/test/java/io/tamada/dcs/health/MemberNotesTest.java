package io.tamada.dcs.health;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.ha.model.ClusterSettings;
import io.tamada.ha.model.ClusterView;
import io.tamada.ha.model.ConfigDocument;
import io.tamada.ha.model.MemberName;
import io.tamada.ha.model.MemberStatus;
import io.tamada.operations.health.Claim;
import io.tamada.operations.health.HealthFacts;
import java.util.List;
import org.junit.jupiter.api.Test;

/// Tests how a note that the leader has published affects the cluster's health.
class MemberNotesTest {

    private static final MemberName A = MemberName.of("a");

    private static HealthFacts withNote(String code, boolean dcsReachable) {
        MemberReport report =
                MemberReport.parse(
                        """
                        {"state": "running", "role": "primary", "timeline": 1, "xlog": {"location": 1},
                         "tamada": {"notes": [{"code": "%s", "severity": "note", "message": "wait"}]}}
                        """
                                .formatted(code));
        return HealthFacts.collect(
                "demo",
                ClusterView.builder().leader(A).member(MemberStatus.builder(A).build()).build(),
                ClusterSettings.of(ConfigDocument.EMPTY),
                dcsReachable,
                (_, _) -> List.of(report));
    }

    @Test
    void a_member_with_wal_that_is_not_archived_yet_is_not_healthy() {
        HealthFacts facts = withNote("wal_not_archived", true);
        ClusterHealth health = ClusterHealth.of(facts);

        assertThat(health.isHealthy("a")).isFalse();
        assertThat(health.reasons())
                .filteredOn(reason -> reason.about().equals("a"))
                .allMatch(ClusterHealth.Reason::isNote);
        assertThat(Claim.all(facts, ClusterHealth.of(facts), null))
                .filteredOn(claim -> claim.id().equals("no_archive_backlog"))
                .extracting(Claim::holds)
                .containsExactly(false);
    }

    @Test
    void a_note_about_an_expired_certificate_refutes_the_claim_and_leaves_the_member_healthy() {
        HealthFacts facts = withNote("certificate_expired", true);
        ClusterHealth health = ClusterHealth.of(facts);

        assertThat(health.isHealthy("a")).isTrue();
        assertThat(Claim.all(facts, health, null))
                .filteredOn(claim -> claim.id().equals("no_expired_certificate"))
                .extracting(Claim::holds)
                .containsExactly(false);
    }

    @Test
    void a_note_about_the_past_leaves_the_member_healthy() {
        assertThat(ClusterHealth.of(withNote("shutdown_blocked", true)).isHealthy("a")).isTrue();
    }

    @Test
    void a_lost_majority_is_named_at_once_and_does_not_excuse_the_outage() {
        assertThat(ClusterHealth.of(withNote("dcs_no_majority", false)).reasons())
                .extracting(reason -> reason.alarm().code() + " " + reason.alarm().severity())
                .contains("dcs_no_majority NOTE", "dcs_unreachable CRITICAL");
    }
}
