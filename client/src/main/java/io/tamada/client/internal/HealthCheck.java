package io.tamada.client.internal;

import io.tamada.client.ClientException;
import io.tamada.client.Verdict;
import io.tamada.client.internal.upgrade.MajorUpgrade;
import io.tamada.configuration.DynamicReview;
import io.tamada.dcs.health.ClusterHealth;
import io.tamada.dcs.health.ClusterHealth.Reason;
import io.tamada.ha.dcs.StoreServers;
import io.tamada.ha.model.Alarm.Severity;
import io.tamada.ha.model.Finding;
import io.tamada.ha.model.MemberName;
import io.tamada.ha.model.MemberStatus;
import io.tamada.ha.model.internal.Errors;
import io.tamada.operations.health.ClusterCheck;
import io.tamada.operations.health.ClusterFacts;
import io.tamada.operations.health.HealthFacts;
import io.tamada.operations.protocol.LiveDocument;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.StringJoiner;
import java.util.TreeMap;
import java.util.stream.Stream;

/// Runs all [ClusterCheck]s for `tamadactl doctor`, and adds what only a client can measure.
public final class HealthCheck {

    /// A DCS latency above this causes a warning, because many requests must fit into one lease
    /// renewal interval.
    private static final Duration SLOW_DCS_LATENCY = Duration.ofMillis(250);

    /// A response that takes longer than this is too imprecise to measure a member's clock.
    private static final Duration CLOCK_PROBE_MAX = Duration.ofSeconds(1);

    /// How far the clocks of two members may be apart. Schedules, logs and backups compare their
    /// timestamps; leases do not.
    private static final Duration CLOCK_SKEW_MAX = Duration.ofSeconds(1);

    /// The result for one group.
    public record Report(ClusterHealth health, List<Verdict> checks) {}

    private HealthCheck() {}

    /// Queries the members of a group that was just read from the DCS, and checks it.
    public static Report run(ClusterAccess access, GroupView view) {
        List<Verdict> found = new ArrayList<>(List.of(latency(access.dcs().readLatency())));
        HealthFacts facts = access.healthFacts(view);
        StoreServers.Listing voters = access.dcs().voters();
        ClusterHealth health = ClusterHealth.of(facts, voters);
        health.causes().forEach((cause, others) -> found.add(verdict(cause, others)));
        ClusterFacts cluster =
                new ClusterFacts(facts, health.failover(), health.activity(), voters);
        ClusterCheck.risks().run(cluster).stream()
                .filter(finding -> !isReason(finding, health))
                .forEach(finding -> found.add(verdict(finding)));
        for (MemberStatus member : view.members()) {
            String name = member.name().value();
            if (health.isHealthy(name)
                    && found.stream().allMatch(v -> v.isOk() || !v.about().equals(name))) {
                String agent = facts.report(member.name()).agent();
                found.add(
                        Verdict.ok(name, view.state(member) + (agent == null ? "" : ", " + agent)));
            }
        }
        found.addAll(clocks(access, view, facts));
        String edit = "tamadactl edit-config " + facts.cluster();
        Stream.concat(
                        view.settings().problems().stream(),
                        DynamicReview.ignoredKeys(view.settings().document()).stream())
                .forEach(problem -> found.add(Verdict.warning("configuration", problem, edit)));
        found.addAll(MajorUpgrade.verdicts(access, view));
        return new Report(health, found);
    }

    /// Checks a group while the DCS is unavailable, from what its agents have reported.
    public static Report withoutDcs(ClusterAccess access, GroupView view, ClientException outage) {
        ClusterHealth health = access.health(view);
        List<Verdict> found =
                new ArrayList<>(List.of(Verdict.problem("store", Errors.text(outage), "")));
        health.causes().forEach((cause, others) -> found.add(verdict(cause, others)));
        return new Report(health, found);
    }

    /// Scripts rely on exit code 1 for every alarm that a member raises, whatever its severity.
    private static Verdict.Level level(Reason reason) {
        return reason.raised() ? Verdict.Level.PROBLEM : level(reason.alarm().severity());
    }

    private static Verdict.Level level(Severity severity) {
        return switch (severity) {
            case NOTE -> Verdict.Level.NOTE;
            case WARNING -> Verdict.Level.WARNING;
            case CRITICAL -> Verdict.Level.PROBLEM;
        };
    }

    /// Returns the verdict for one cause of bad health. Its text includes the probable
    /// consequences.
    private static Verdict verdict(Reason cause, List<Reason> consequences) {
        Verdict.Level level = level(cause);
        StringJoiner related = new StringJoiner("; ", ". Probably related: ", "").setEmptyValue("");
        for (Reason each : consequences) {
            level = level(each).compareTo(level) > 0 ? level(each) : level;
            if (!each.alarm().code().equals(cause.alarm().code())) {
                String about = each.member() == null ? "" : each.about() + ": ";
                related.add(about + each.alarm().message());
            }
        }
        return new Verdict(
                level, cause.about(), cause.alarm().message() + related, cause.alarm().remedy());
    }

    private static Verdict verdict(Finding finding) {
        String about = finding.subject().isEmpty() ? "cluster" : finding.subject();
        return new Verdict(level(finding.severity()), about, finding.message(), finding.remedy());
    }

    private static Verdict latency(Duration latency) {
        String took = "DCS read latency is %d ms".formatted(latency.toMillis());
        return latency.compareTo(SLOW_DCS_LATENCY) > 0
                ? Verdict.warning(
                        "store",
                        took + "; a slow DCS can make the leader lease expire",
                        "check the disks and the network of the DCS servers")
                : Verdict.ok("store", took);
    }

    /// Returns whether the finding is also a reason of the health verdict, as a member's note can
    /// be. It is then reported only once, as a reason.
    private static boolean isReason(Finding finding, ClusterHealth health) {
        return health.reasons().stream()
                .filter(reason -> reason.about().equals(finding.subject()))
                .anyMatch(reason -> reason.alarm().message().equals(finding.message()));
    }

    private static List<Verdict> clocks(ClusterAccess access, GroupView view, HealthFacts facts) {
        SortedMap<Duration, MemberName> offsets = new TreeMap<>();
        for (MemberStatus member : view.members()) {
            if (facts.report(member.name()).isTamada()) {
                clockOffset(access, member).ifPresent(offset -> offsets.put(offset, member.name()));
            }
        }
        Duration apart =
                offsets.isEmpty() ? Duration.ZERO : offsets.lastKey().minus(offsets.firstKey());
        if (apart.compareTo(CLOCK_SKEW_MAX) <= 0) {
            return List.of();
        }
        String says =
                "%s and %s are %.1f s apart; scheduled operations will run at different times"
                        .formatted(
                                offsets.firstEntry().getValue(),
                                offsets.lastEntry().getValue(),
                                apart.toMillis() / 1000.0);
        return List.of(Verdict.warning("clocks", says, "check time synchronization on both hosts"));
    }

    /// Returns how far a member's clock is ahead of the local one in the middle of a request.
    private static Optional<Duration> clockOffset(ClusterAccess access, MemberStatus member) {
        long sent = access.time().nanos();
        RestReply reply = access.api().get(member, "live");
        long took = access.time().nanos() - sent;
        Instant middle = access.time().wall().minusNanos(took / 2);
        return Optional.ofNullable(reply.read(LiveDocument.class))
                .map(LiveDocument::at)
                .filter(_ -> took <= CLOCK_PROBE_MAX.toNanos())
                .map(theirs -> Duration.between(middle, theirs));
    }
}
