package io.tamada.dist.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.dcs.health.ClusterHealth.State;
import io.tamada.harness.Cluster;
import io.tamada.harness.JsonTree;
import io.tamada.harness.Member;
import io.tamada.testkit.internal.Eventually;
import java.util.List;

/// The assertion on the cluster's health that the fault tests share. Use it on states that last, so
/// that it never races a lease.
final class Verdicts {

    private Verdicts() {}

    /// Waits until a member gives this verdict, in texts without gaps.
    ///
    /// @param reasons alarm codes that must be among its reasons
    /// @return the document
    static JsonTree await(Member asked, State state, String... reasons) {
        return Eventually.value(
                "%s judges the cluster %s, because of %s"
                        .formatted(asked, state.text(), List.of(reasons)),
                Cluster.TIMEOUT,
                () -> {
                    JsonTree verdict = asked.rest().json("/verdict");
                    List<JsonTree> found = verdict.at("reasons").items();
                    assertThat(verdict.at("state").text())
                            .as("%s", verdict)
                            .isEqualTo(state.text());
                    assertThat(found)
                            .extracting(r -> r.at("code").text())
                            .as("%s", verdict)
                            .containsAll(List.of(reasons));
                    assertThat(found)
                            .extracting(r -> r.at("message").text())
                            .noneMatch(text -> text.matches("(?s).*\\bnull\\b.*"));
                    return verdict;
                });
    }

    /// Waits until all members stream and the primary finds nothing wrong.
    ///
    /// @return the document
    static JsonTree awaitRecovery(Cluster cluster) {
        cluster.awaitHealthy();
        Member primary = cluster.awaitPrimary();
        return Eventually.value(
                primary + " judges the cluster healthy",
                Cluster.TIMEOUT,
                () -> {
                    JsonTree verdict = primary.rest().json("/verdict");
                    List<JsonTree> reasons = verdict.at("reasons").items();
                    // A shutdown that was slow on a busy host leaves this alarm for five minutes.
                    // The other lasts after any failover that may lose commits.
                    assertThat(reasons)
                            .allMatch(r ->
                                    List.of("shutdown_blocked", "commits_lost")
                                            .contains(r.at("code").text()));
                    assertThat(verdict.at("state").text())
                            .isEqualTo(reasons.isEmpty() ? "healthy" : "degraded");
                    return verdict;
                });
    }

    /// Whether the verdict says that every request and login has been tried, with success.
    static boolean isRehearsed(JsonTree verdict) {
        return verdict.at("evidence").items().stream()
                .anyMatch(claim ->
                        claim.at("claim").text().equals("failover_rehearsed")
                                && claim.at("answer").text().equals("yes"));
    }

    /// Like [#awaitRecovery], and also waits for the rehearsals.
    static void awaitRehearsed(Cluster cluster) {
        Eventually.await(
                "the rehearsals",
                Cluster.TIMEOUT,
                () -> {
                    JsonTree verdict = awaitRecovery(cluster);
                    assertThat(isRehearsed(verdict)).as("%s", verdict).isTrue();
                    return true;
                });
    }
}
