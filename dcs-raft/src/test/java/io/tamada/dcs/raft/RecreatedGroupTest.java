package io.tamada.dcs.raft;

import static io.tamada.dcs.raft.RaftGroup.in;
import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.dcs.KeyValueDcs;
import io.tamada.ha.dcs.DistributedConfigStore;
import io.tamada.ha.dcs.LeaseGrant;
import io.tamada.ha.dcs.LeaseRenewal;
import io.tamada.ha.dcs.LeaseRequest;
import io.tamada.ha.dcs.LeaseResult;
import io.tamada.ha.dcs.WriteResult;
import io.tamada.ha.model.MemberName;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Every group numbers its sessions from 1, and a member can outlive its group.
@Tag("slow")
class RecreatedGroupTest {

    private static final Duration TTL = Duration.ofMinutes(10);
    private static final MemberName A = MemberName.of("a");
    private static final MemberName B = MemberName.of("b");

    private RaftGroup group;
    private DistributedConfigStore a;
    private DistributedConfigStore b;
    private LeaseGrant ofA;

    @BeforeEach
    void start(@TempDir Path folder) throws Exception {
        group = RaftGroup.started(1, folder);
        a = new KeyValueDcs(group.client("secret"), A, TTL);
        b = new KeyValueDcs(group.client("secret"), B, TTL);
        ofA = acquired(a, A);
    }

    @AfterEach
    void stop() {
        a.close();
        b.close();
        group.close();
    }

    private static LeaseGrant acquired(DistributedConfigStore store, MemberName member)
            throws InterruptedException {
        LeaseResult result =
                store.acquireLeader(
                        new LeaseRequest(member, TTL, LeaseRequest.Mode.IF_FREE), in(60));
        assertThat(result).isInstanceOf(LeaseResult.Granted.class);
        return ((LeaseResult.Granted) result).grant();
    }

    private static LeaseResult renew(DistributedConfigStore store, LeaseGrant held)
            throws InterruptedException {
        return store.renewLeader(new LeaseRenewal(held, TTL), in(60));
    }

    /// Returns the lease of `b` in the new group.
    private LeaseGrant recreate() throws Exception {
        group.stop(0);
        Files.move(group.directory(0), group.directory(0).resolveSibling("lost"));
        group.start(0);
        group.write(0, "config");
        LeaseGrant ofB = acquired(b, B);
        assertThat(ofB.session()).isEqualTo(ofA.session());
        return ofB;
    }

    @Test
    void a_lease_outlasts_a_restart_of_its_group() throws Exception {
        group.stop(0);
        group.start(0);

        assertThat(renew(a, ofA)).isInstanceOf(LeaseResult.Granted.class);
        assertThat(a.releaseLeader(ofA, in(60))).isInstanceOf(WriteResult.Applied.class);
    }

    @Test
    void the_former_leader_does_not_renew_the_lease_of_the_new_one() throws Exception {
        recreate();

        assertThat(renew(a, ofA)).isInstanceOf(LeaseResult.Refused.class);
    }

    @Test
    void the_former_leader_does_not_release_the_lease_of_the_new_one() throws Exception {
        LeaseGrant ofB = recreate();

        assertThat(a.releaseLeader(ofA, in(60)).isApplied()).isFalse();
        assertThat(renew(b, ofB)).isInstanceOf(LeaseResult.Granted.class);
    }

    /// The leader key would otherwise never expire.
    @Test
    void a_standby_does_not_keep_the_session_of_the_new_leader_alive() throws Exception {
        assertThat(a.releaseLeader(ofA, in(60))).isInstanceOf(WriteResult.Applied.class);
        recreate();

        assertThat(a.keepSession(TTL, in(60))).isInstanceOf(WriteResult.Refused.class);
        assertThat(a.keepSession(TTL, in(60))).isInstanceOf(WriteResult.Applied.class);
    }
}
