package io.tamada.dist.cluster.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.dcs.health.ClusterHealth.State;
import io.tamada.dist.cluster.fixture.Clusters;
import io.tamada.dist.cluster.fixture.Verdicts;
import io.tamada.harness.Cluster;
import io.tamada.harness.Member;
import io.tamada.harness.Shell;
import io.tamada.testkit.internal.Eventually;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/// If a step in the restore of a whole cluster fails or is left out, the failure is reported.
@Tag("integration")
@Tag("full")
class RestoreTest {

    @TempDir private Path folder;
    @RegisterExtension private final Clusters clusters = new Clusters();

    /// Stops the cluster, and leaves of it only the primary's data, as `backup`.
    ///
    /// @param script restores it, in the member's directory
    private static Member setToRestore(Cluster cluster, String script) throws Exception {
        Member first = cluster.awaitPrimary();
        first.query("CREATE TABLE kept AS SELECT 1 AS n");
        cluster.standbys().forEach(Member::stop);
        first.stop();
        for (Member member : cluster.members()) {
            new Shell(member.folder(), Map.of()).run("sh", "-c", "rm -r store && mv data backup");
        }
        Path method = first.folder().resolve("restore.sh");
        Files.writeString(method, "cd '" + first.folder() + "' && " + script);
        first.edit(
                "bootstrap: {method: restore, restore: {command: 'sh %s', no_params: true}}"
                        .formatted(method));
        return first;
    }

    private static void awaitAnotherWait(Member member, int logged) {
        Eventually.await(
                member + " waits",
                Cluster.TIMEOUT,
                () -> member.log().substring(logged).contains("not creating a cluster"));
        assertThat(member.data().resolve("PG_VERSION")).doesNotExist();
    }

    @Test
    void no_other_member_runs_initdb_while_the_restore_fails() throws Exception {
        Cluster cluster = clusters.in(folder).start();
        Member first = setToRestore(cluster, "test -e repaired && cp -aT backup data");
        List<Member> others = cluster.membersExcept(first);

        cluster.start();
        first.awaitAgentExit();
        for (Member other : others) {
            awaitAnotherWait(other, other.log().length());
        }
        // An agent that has never seen the restoring member.
        Member restarted = others.getFirst();
        restarted.stop();
        int logged = restarted.log().length();
        restarted.start();
        awaitAnotherWait(restarted, logged);
        Verdicts.await(restarted, State.UNAVAILABLE, "awaits_restore");

        Files.createFile(first.folder().resolve("repaired"));
        first.start();
        cluster.awaitHealthy();
        assertThat(restarted.query("SELECT n FROM kept")).isEqualTo("1");
    }

    @Test
    void a_copy_does_not_archive_although_its_agent_was_killed_and_says_so() throws Exception {
        Cluster cluster = clusters.in(folder).members(1).start();
        Member only = cluster.awaitPrimary();
        cluster.ctl(
                "edit-config", "--force", "-p", "archive_mode=on", "-p", "archive_command=true");
        Verdicts.await(only, State.DEGRADED, "archiving_off");
        cluster.ctl("restart", Cluster.SCOPE, "--force");
        assertThat(only.query("SHOW archive_mode")).isEqualTo("on");
        setToRestore(cluster, "cp -aT backup data && if mkdir copied; then exec sleep 600; fi");

        only.start();
        Eventually.await(
                "the files", Cluster.TIMEOUT, () -> Files.exists(only.folder().resolve("copied")));
        only.killHost();
        only.start();
        cluster.awaitPrimary();
        assertThat(only.query("SHOW archive_mode")).isEqualTo("off");
        assertThat(only.query("SELECT n FROM kept")).isEqualTo("1");
        Verdicts.await(only, State.DEGRADED, "archiving_off");

        cluster.ctl("edit-config", Cluster.SCOPE, "--force", "-p", "archive_mode=off");
        Eventually.await(
                "the alarm ends",
                Cluster.TIMEOUT,
                () -> !only.rest().get("/verdict").body().contains("archiving_off"));
    }
}
