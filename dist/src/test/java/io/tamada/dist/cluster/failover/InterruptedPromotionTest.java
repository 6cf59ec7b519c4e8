package io.tamada.dist.cluster.failover;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.dist.cluster.fixture.Clusters;
import io.tamada.dist.cluster.fixture.Verdicts;
import io.tamada.ha.policy.Rule;
import io.tamada.harness.AcknowledgedWrites;
import io.tamada.harness.Cluster;
import io.tamada.harness.Dcs;
import io.tamada.harness.Member;
import io.tamada.testkit.internal.Eventually;
import io.tamada.testkit.internal.FreePorts;
import io.tamada.testkit.internal.TcpProxy;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/// A member is cut off between its election and its first commit.
@Tag("integration")
@Tag("full")
class InterruptedPromotionTest {

    @TempDir private Path folder;
    @RegisterExtension private final Clusters clusters = new Clusters();

    private final Map<Member, TcpProxy> toDcs = new HashMap<>();
    private final Map<Member, TcpProxy> toPostgres = new HashMap<>();
    private int etcd;

    /// Three members in quorum mode. Each reaches the DCS, and is reached by the other members,
    /// through proxies of its own.
    private Cluster cluster() throws IOException {
        etcd = clusters.etcd(folder).port();
        Cluster cluster =
                clusters.in(folder)
                        .members(3)
                        .dcs(Dcs.etcd(etcd))
                        .dynamic(
                                "{synchronous_mode: quorum, postgresql: {remove_data_directory_on_rewind_failure: true}}")
                        .build();
        for (Member member : cluster.members()) {
            TcpProxy dcs = clusters.closing(new TcpProxy(etcd));
            TcpProxy postgres = clusters.closing(new TcpProxy(member.postgresPort()));
            toDcs.put(member, dcs);
            toPostgres.put(member, postgres);
            member.edit(
                    """
                    etcd3: {host: '127.0.0.1:%d', use_proxies: true}
                    postgresql:
                      connect_address: '127.0.0.1:%d'
                      pre_promote: sh -c 'touch "$0/elected"; while [ -e "$0/hold" ]; do sleep 0.1; done' %s
                    """
                            .formatted(dcs.port(), postgres.port(), member.folder()));
        }
        cluster.start();
        awaitTwoVoters(cluster);
        return cluster;
    }

    private static void awaitTwoVoters(Cluster cluster) {
        cluster.awaitHealthy();
        Eventually.await(
                "two voters", Cluster.TIMEOUT, () -> cluster.synchronousStandbys().size() == 2);
    }

    private static void disconnect(Map<Member, TcpProxy> proxies, Member member) {
        TcpProxy proxy = Objects.requireNonNull(proxies.get(member));
        proxy.forwardTo(FreePorts.next());
        proxy.cut();
    }

    private void reconnect(Member member) {
        Objects.requireNonNull(toDcs.get(member)).forwardTo(etcd);
        Objects.requireNonNull(toPostgres.get(member)).forwardTo(member.postgresPort());
    }

    /// Switches over to the candidate, and applies the fault after its election.
    private void promoteWith(Cluster cluster, Member candidate, Runnable fault) throws Exception {
        Path hold = Files.createFile(candidate.folder().resolve("hold"));
        Path elected = candidate.folder().resolve("elected");
        Files.deleteIfExists(elected);
        Member leader = cluster.awaitPrimary();
        Thread.ofVirtual()
                .start(() -> {
                    try {
                        cluster.switchOver(leader, candidate);
                    } catch (IOException | AssertionError e) {
                        // The fault keeps the switchover from completing.
                    }
                });
        Eventually.await("the election", Cluster.TIMEOUT, () -> Files.exists(elected));
        fault.run();
        Files.delete(hold);
        Eventually.await(
                "the promotion",
                Cluster.TIMEOUT,
                () -> candidate.query("SELECT pg_is_in_recovery()").equals("f"));
    }

    @Test
    void a_member_that_was_cut_off_as_it_promoted_does_not_win_with_more_wal() throws Exception {
        Cluster cluster = cluster();
        Member first = cluster.standbys().getFirst();
        promoteWith(
                cluster,
                first,
                () -> {
                    disconnect(toDcs, first);
                    disconnect(toPostgres, first);
                });
        first.query(
                "DO $$ BEGIN SET LOCAL synchronous_commit = local; CREATE TABLE ballast AS SELECT generate_series(1, 100000); END $$");
        first.killHost();

        List<Member> others = cluster.membersExcept(first);
        Member second = cluster.awaitPrimaryAmong(others);
        Member voter = others.getFirst().equals(second) ? others.getLast() : others.getFirst();
        Eventually.await(
                "one voter",
                Cluster.TIMEOUT,
                () ->
                        second.query("SHOW synchronous_standby_names")
                                .equals("ANY 1 (" + voter.name() + ")"));
        try (AcknowledgedWrites writes = new AcknowledgedWrites(cluster.members())) {
            writes.awaitMore(20);
            // Without the DCS the voter cannot take the leader key first.
            disconnect(toDcs, voter);
            second.killHost();
            int logged = first.log().length();
            reconnect(first);
            first.start();
            Eventually.await(
                    "its decision",
                    Cluster.TIMEOUT,
                    () ->
                            Stream.of(Rule.WIN_RACE, Rule.NOT_THE_HEALTHIEST)
                                    .anyMatch(rule -> logs(first, logged, rule)));
            reconnect(voter);

            assertThat(cluster.awaitPrimary()).isEqualTo(voter);
            second.start();
            Verdicts.awaitRecovery(cluster);
            writes.awaitMore(10);
            assertThat(writes.lost()).isEmpty();
        }
        assertThat(logs(first, 0, Rule.REWIND)).isTrue();
        assertThat(cluster.members()).noneMatch(member -> logs(member, 0, Rule.CLONE_DIVERGED));
    }

    private static boolean logs(Member member, int from, Rule rule) {
        try {
            return member.log().indexOf("[rule=" + rule.label() + "]", from) >= 0;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
