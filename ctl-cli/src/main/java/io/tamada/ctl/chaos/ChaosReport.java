package io.tamada.ctl.chaos;

import io.tamada.client.Verdict;
import java.time.Duration;
import java.util.List;

/// The results of a [ChaosRun], checked against the guarantees of the cluster.
///
/// @param overlap for how long two servers accepted writes at the same time
/// @param synchronous whether the cluster uses synchronous replication
public record ChaosReport(List<ChaosRun.Result> results, Duration overlap, boolean synchronous) {

    /// One verdict for each guarantee.
    public List<Verdict> verdicts() {
        return List.of(onePrimary(), durability(), recovery());
    }

    private Verdict onePrimary() {
        return overlap.isZero()
                ? Verdict.ok("one primary", "no two servers accepted writes at once")
                : Verdict.problem(
                        "one primary",
                        "split-brain: two servers accepted writes at once for " + seconds(overlap),
                        "check that the lease guard is enabled; see docs/failover.md");
    }

    private Verdict durability() {
        long lost = results.stream().mapToLong(ChaosRun.Result::lost).sum();
        if (lost == 0) {
            return Verdict.ok("durability", "no acknowledged row was lost");
        }
        String finding = lost + " acknowledged rows were lost";
        return synchronous
                ? Verdict.problem(
                        "durability", finding + " despite synchronous replication", "tamadactl why")
                : Verdict.warning("durability", finding, "enable synchronous_mode to prevent this");
    }

    private Verdict recovery() {
        return results.stream().allMatch(r -> r.recovery() != null)
                ? Verdict.ok("recovery", "all replicas were streaming again after each fault")
                : Verdict.problem("recovery", "the cluster did not recover", "tamadactl doctor");
    }

    /// Formats a duration, as in `0.31 s`.
    public static String seconds(Duration duration) {
        return "%.2f s".formatted(duration.toMillis() / 1000.0);
    }
}
