package io.tamada.dcs.etcd;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.InetAddress;
import java.util.List;
import org.junit.jupiter.api.Test;

class ClusterIdentityTest {
    private static final Endpoint ONE = at("127.0.0.1");
    private static final Endpoint TWO = at("127.0.0.2");

    private final ClusterIdentity identity = new ClusterIdentity();

    private static Endpoint at(String address) {
        return new Endpoint("etcd", 2379, InetAddress.ofLiteral(address));
    }

    private boolean accepts(Endpoint server, long id) {
        return identity.objection(server, id, List.of(ONE, TWO), List.of()) == null;
    }

    @Test
    void aStrangerNeverStandsInForTheKnownCluster() {
        assertThat(accepts(ONE, 1)).isTrue();

        assertThat(accepts(TWO, 2)).isFalse();
    }

    @Test
    void oneWipedServerOfThreeIsNotAcceptedAndTwoRestoredOnesAre() {
        List<Endpoint> all = List.of(ONE, TWO, at("127.0.0.3"));
        List<Endpoint> members = List.of(ONE.name(), new Endpoint("alias", 2379));
        assertThat(identity.objection(ONE, 1, all, members)).isNull();
        assertThat(identity.objection(ONE, 2, all, members)).contains("cluster ID 2 instead of 1");
        assertThat(identity.objection(TWO, 2, all, members)).isNull();
        assertThat(identity.objection(all.getLast(), 1, all, members)).isNotNull();
    }

    @Test
    void aClusterThatIsRebuiltInPlaceOrUnderItsNameIsAcceptedAtOnce() {
        assertThat(accepts(ONE, 1)).isTrue();
        assertThat(accepts(TWO, 2)).isFalse();
        assertThat(accepts(ONE, 2)).isTrue();
        assertThat(identity.problems(List.of(ONE, TWO))).isEmpty();

        Endpoint moved = at("127.0.0.3");
        assertThat(identity.objection(moved, 3, List.of(moved), List.of())).isNull();
    }
}
