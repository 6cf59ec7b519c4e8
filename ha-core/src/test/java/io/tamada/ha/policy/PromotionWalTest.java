package io.tamada.ha.policy;

import static io.tamada.ha.policy.Given.given;
import static io.tamada.ha.policy.Given.standby;
import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.ha.model.ClusterStatus;
import io.tamada.ha.model.Lsn;
import io.tamada.ha.model.StandbyCluster;
import io.tamada.ha.model.Upstream;
import io.tamada.ha.policy.questions.PromotionWal;
import io.tamada.ha.port.ArchiveNeed;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

/// The winner of an election is at position 1000.
class PromotionWalTest {

    private static ArchiveNeed need(Given winner) {
        return PromotionWal.needOf(winner.iLead().observation());
    }

    private static Given synchronous(long acknowledged) {
        ClusterStatus status =
                new ClusterStatus(Lsn.of(2000), Map.of(), Set.of())
                        .withAcknowledged(Lsn.of(acknowledged));
        return given().config("synchronous_mode", true)
                .sync("b", "a", 0)
                .store(v -> v.status(status));
    }

    @Test
    void a_winner_with_every_acknowledged_commit_needs_nothing_from_the_archive() {
        assertThat(need(synchronous(1000))).isEqualTo(ArchiveNeed.NONE);
        assertThat(need(given().optime(1000).switchover("b", "a"))).isEqualTo(ArchiveNeed.NONE);
    }

    @Test
    void a_winner_within_the_lag_limit_may_need_the_latest_commits_from_the_archive() {
        assertThat(need(given().optime(1000))).isEqualTo(ArchiveNeed.LATEST_COMMITS);
        assertThat(need(synchronous(1001))).isEqualTo(ArchiveNeed.LATEST_COMMITS);
        assertThat(need(synchronous(1000).failoverTo("a"))).isEqualTo(ArchiveNeed.LATEST_COMMITS);
    }

    @Test
    void any_other_winner_may_need_any_wal_from_the_archive() {
        Given copy = synchronous(1000);
        copy.copied = true;
        Upstream remote =
                new Upstream.Remote(
                        new StandbyCluster(null, null, null, List.of(), "fetch", null, null));

        assertThat(
                        List.of(
                                need(copy),
                                need(given().optime(0)),
                                need(given().optime(9_000_000)),
                                need(
                                        given().optime(1000)
                                                .postgres(standby(1, 1000, remote, null)))))
                .containsOnly(ArchiveNeed.UNKNOWN);
    }
}
