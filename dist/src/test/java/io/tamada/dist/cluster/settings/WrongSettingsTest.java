package io.tamada.dist.cluster.settings;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.dist.cluster.fixture.Clusters;
import io.tamada.dist.cluster.fixture.SampleCluster;
import io.tamada.dist.cluster.fixture.Verdicts;
import io.tamada.ha.model.ConfigDocument;
import io.tamada.ha.time.Deadline;
import io.tamada.ha.time.SystemTime;
import io.tamada.harness.AcknowledgedWrites;
import io.tamada.harness.Cluster;
import io.tamada.harness.JsonTree;
import io.tamada.harness.Member;
import io.tamada.testkit.internal.Eventually;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Makes each setting of the sample and of the security page wrong on one member. The agent must
/// refuse it, or the verdict must name that member, or a failover, the rejoin and the switchover
/// back must work.
///
/// `-Dtamada.test.mistakes=PATTERN` selects mistakes by name.
@Tag("integration")
@Tag("full")
@Execution(ExecutionMode.CONCURRENT)
@Timeout(value = 2, unit = TimeUnit.HOURS)
class WrongSettingsTest {
    /// The reasons of a member that is only starting. They count when they have lasted.
    private static final Set<String> STARTING =
            Set.of(
                    "member_missing",
                    "member_unreachable",
                    "member_down",
                    "replication_broken",
                    "replication_lag",
                    "on_other_timeline",
                    "dcs_voter_lost",
                    "dcs_no_majority",
                    "dcs_unreachable",
                    "no_failover_candidate",
                    "not_rehearsed");

    private static final Duration START = Duration.ofSeconds(25);
    private static final String REFUSED = "refused";
    private static final String PROMISED = "harmless";

    @TempDir private Path folder;

    @RegisterExtension private final Clusters clusters = new Clusters();

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void a_mistake_is_refused_or_named_or_harmless(boolean secured) throws Exception {
        Pattern selected = Pattern.compile(System.getProperty("tamada.test.mistakes", ""));
        List<WrongSetting> mistakes =
                WrongSetting.in(secured ? SampleCluster.security(folder) : SampleCluster.sample())
                        .filter(mistake -> selected.matcher(mistake.toString()).find())
                        .toList();
        List<String> failures = new ArrayList<>();
        Cluster cluster = null;
        for (WrongSetting mistake : mistakes) {
            if (cluster == null) {
                cluster =
                        SampleCluster.start(
                                clusters.in(Files.createTempDirectory(folder, "")), secured);
            }
            boolean reusable = false;
            try {
                reusable = attempt(cluster, mistake);
            } catch (AssertionError | IOException e) {
                failures.add(mistake + ": " + e + ", " + e.getCause());
                System.err.println("mistake " + failures.getLast() + "\n" + cluster.logs());
            }
            if (!reusable) {
                cluster.close();
                cluster = null;
            }
        }
        assertThat(failures).isEmpty();
    }

    /// @return whether the cluster can serve the next mistake
    private static boolean attempt(Cluster cluster, WrongSetting mistake) throws Exception {
        Member victim = cluster.members().getLast();
        Member sound = cluster.members().getFirst();
        if (victim.isPrimary()) {
            switchTo(cluster, sound);
        }
        ConfigDocument right = victim.settings();
        victim.stop();
        // A member repeats its last verdict for half a second.
        Eventually.await(
                "the stop shows",
                Cluster.TIMEOUT,
                () -> !sound.rest().json("/verdict").at("state").text().equals("healthy"));
        victim.edit(mistake.patch(right, sound.settings()));
        victim.edit("tags: {failover_priority: 2}");
        victim.start();

        Deadline started = Deadline.after(new SystemTime(), Eventually.scaled(START));
        String outcome =
                Eventually.value(
                        "a verdict", Cluster.TIMEOUT, () -> outcome(victim, sound, started));
        if (outcome.equals(PROMISED)) {
            failOverAndBack(cluster, victim, mistake);
        } else if (outcome.equals(REFUSED)) {
            assertThat(victim.log())
                    .as("a refusal gives its reason")
                    .doesNotContain("Exception in thread")
                    .doesNotContainPattern("(?m)^tamada: /[^:\\n]*$");
        }
        System.err.println(
                "mistake "
                        + mistake
                        + ": "
                        + outcome
                        + (outcome.equals(REFUSED)
                                ? ", " + victim.log().lines().toList().getLast()
                                : ""));
        victim.edit(right);
        if (outcome.equals(REFUSED)) {
            return true;
        }
        if (!mistake.leavesTraces() && !outcome.equals(PROMISED)) {
            // This also shows that the mistake was the reason.
            victim.stop();
            victim.start();
            Verdicts.awaitRehearsed(cluster);
        }
        return !mistake.leavesTraces();
    }

    /// Returns null while the member is starting.
    private static @Nullable String outcome(Member victim, Member asked, Deadline started)
            throws IOException {
        if (victim.agent().isEmpty()) {
            return REFUSED;
        }
        JsonTree verdict = asked.rest().json("/verdict");
        if (verdict.at("state").text().equals("healthy")) {
            return Verdicts.isRehearsed(verdict) || started.hasPassed() ? PROMISED : null;
        }
        return verdict.at("reasons").items().stream()
                .filter(reason -> reason.at("cause").value() == null)
                .filter(reason -> started.hasPassed() || !mayEndByItself(reason))
                .map(reason ->
                        "%s, %s, %s"
                                .formatted(
                                        reason.at("code").text(),
                                        reason.at("member").text(),
                                        reason.at("message").text()))
                .filter(text -> text.contains(victim.name()) || text.startsWith("dcs_voter_lost"))
                .findFirst()
                .orElse(null);
    }

    private static boolean mayEndByItself(JsonTree reason) {
        return reason.at("severity").text().equals("note")
                || STARTING.contains(reason.at("code").text());
    }

    /// The victim is the preferred successor. If its mistake concerns a rewind, it is the one lost.
    private static void failOverAndBack(Cluster cluster, Member victim, WrongSetting mistake)
            throws Exception {
        if (mistake.path().contains("rewind")) {
            switchTo(cluster, victim);
        }
        Member lost = cluster.awaitPrimary();
        try (AcknowledgedWrites writes = new AcknowledgedWrites(cluster.members())) {
            writes.awaitMore(3);
            lost.killHost();
            cluster.awaitPrimaryAmong(cluster.membersExcept(lost));
            writes.awaitMore(3);
            lost.start();
            switchTo(cluster, lost);
            writes.awaitMore(3);
            assertThat(writes.lost()).isEmpty();
        }
    }

    private static void switchTo(Cluster cluster, Member member) throws Exception {
        Verdicts.awaitRecovery(cluster);
        Eventually.await("two voters", () -> cluster.synchronousStandbys().size() == 2);
        cluster.ctl("switchover", "--candidate", member.name(), "--force");
        cluster.awaitPrimaryAmong(List.of(member));
        Verdicts.awaitRecovery(cluster);
    }
}
