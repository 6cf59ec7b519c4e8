package io.tamada.dcs.etcd;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.testkit.internal.ManualTime;
import java.net.InetAddress;
import java.util.List;
import org.junit.jupiter.api.Test;

class ClusterChoiceTest {
    private static final Endpoint ONE = at("127.0.0.1");
    private static final Endpoint TWO = at("127.0.0.2");

    private final ManualTime time = new ManualTime();
    private final ClusterChoice choice = new ClusterChoice(time);

    private static Endpoint at(String address) {
        return new Endpoint("etcd", 2379, InetAddress.ofLiteral(address));
    }

    private boolean accepts(Endpoint server, long id) {
        return choice.objection(server, id, List.of(ONE, TWO), List.of()) == null;
    }

    @Test
    void aStrangerNeverStandsInForTheKnownCluster() {
        assertThat(accepts(ONE, 1)).isTrue();

        assertThat(accepts(TWO, 2)).isFalse();
        time.advance(ClusterChoice.SILENCE);
        assertThat(accepts(TWO, 2)).isFalse();
    }

    @Test
    void aServerThatIsRestoredAloneIsAcceptedWhenTheOthersStaySilent() {
        assertThat(accepts(ONE, 1)).isTrue();
        assertThat(accepts(ONE, 2)).isFalse();
        time.advance(ClusterChoice.SILENCE);
        assertThat(accepts(TWO, 1)).isTrue();
        assertThat(accepts(ONE, 2)).isFalse();
        time.advance(ClusterChoice.SILENCE);
        assertThat(accepts(ONE, 2)).isTrue();
    }

    @Test
    void aLoneServerThatRespondedFirstIsLeftForTheMajority() {
        List<Endpoint> all = List.of(ONE, TWO, at("127.0.0.3"));
        assertThat(choice.objection(ONE, 2, all, List.of())).isNull();
        assertThat(choice.objection(TWO, 1, all, List.of())).isNotNull();
        assertThat(choice.objection(all.getLast(), 1, all, List.of())).isNull();
        assertThat(choice.objection(ONE, 2, all, List.of())).isNotNull();
    }

    @Test
    void oneWipedServerOfThreeIsNotAcceptedAndTwoRestoredOnesAre() {
        List<Endpoint> all = List.of(ONE, TWO, at("127.0.0.3"));
        List<Endpoint> members = List.of(ONE.name(), new Endpoint("alias", 2379));
        assertThat(choice.objection(ONE, 1, all, members)).isNull();
        assertThat(choice.objection(ONE, 2, all, members)).contains("cluster ID 2 instead of 1");
        assertThat(choice.objection(TWO, 2, all, members)).isNull();
        assertThat(choice.objection(all.getLast(), 1, all, members)).isNotNull();
    }

    @Test
    void aClusterThatIsRebuiltInPlaceOrUnderItsNameIsAcceptedAtOnce() {
        assertThat(accepts(ONE, 1)).isTrue();
        assertThat(accepts(TWO, 2)).isFalse();
        assertThat(accepts(ONE, 2)).isTrue();
        assertThat(choice.problems(List.of(ONE, TWO))).isEmpty();

        Endpoint moved = at("127.0.0.3");
        assertThat(choice.objection(moved, 3, List.of(moved), List.of())).isNull();
    }
}
