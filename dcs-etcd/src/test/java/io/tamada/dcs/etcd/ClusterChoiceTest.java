package io.tamada.dcs.etcd;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.InetAddress;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

class ClusterChoiceTest {
    private static final long OLD = 1;
    private static final long NEW = 2;
    private static final Endpoint ONE = at("etcd", "127.0.0.1");
    private static final Endpoint TWO = at("etcd", "127.0.0.2");
    private static final Endpoint THREE = at("etcd", "127.0.0.3");

    private final ClusterChoice choice = new ClusterChoice();
    private final Set<Endpoint> failed = new HashSet<>();
    private List<Endpoint> configured = List.of(ONE, TWO, THREE);
    private List<Endpoint> discovered = List.of();

    private static Endpoint at(String name, String address) {
        return new Endpoint(name, 2379, InetAddress.ofLiteral(address));
    }

    private static Endpoint at(String address) {
        return at(address, address);
    }

    private boolean accepts(Endpoint server, long id) {
        var addresses = new ClusterChoice.Addresses(configured, discovered, failed::contains);
        return choice.checkClusterId(server, id, addresses) == null;
    }

    @Test
    void one_server_of_three_is_not_used_even_if_the_others_are_unreachable() {
        assertThat(accepts(THREE, OLD)).isTrue();
        failed.addAll(List.of(ONE, TWO));

        assertThat(accepts(THREE, NEW)).isFalse();
        assertThat(choice.problems(configured))
                .singleElement()
                .asString()
                .contains("cluster ID 2 instead of 1", "systemctl reload tamada");
    }

    @Test
    void a_server_that_was_restored_alone_is_used_once_the_lost_ones_are_removed() {
        assertThat(accepts(ONE, OLD)).isTrue();
        assertThat(accepts(ONE, NEW)).isFalse();

        configured = List.of(ONE);
        discovered = List.of(TWO, THREE);
        failed.addAll(discovered);
        assertThat(accepts(ONE, NEW)).isTrue();
        assertThat(choice.problems(configured)).isEmpty();
    }

    @Test
    void the_client_switches_from_a_lone_first_server_to_the_majority() {
        discovered = List.of(at("127.0.0.1"));
        assertThat(accepts(ONE, OLD)).isTrue();
        assertThat(accepts(TWO, NEW)).isFalse();
        assertThat(accepts(THREE, NEW)).isTrue();
        assertThat(accepts(ONE, OLD)).isFalse();
    }

    @Test
    void a_cluster_that_is_restored_on_new_hosts_under_its_name_is_used() {
        discovered = List.of(at("127.0.0.1"), at("127.0.0.2"), at("127.0.0.3"));
        discovered.forEach(server -> assertThat(accepts(server, OLD)).isTrue());

        failed.addAll(discovered);
        configured =
                List.of(at("etcd", "127.0.0.4"), at("etcd", "127.0.0.5"), at("etcd", "127.0.0.6"));
        assertThat(accepts(configured.get(0), NEW)).isFalse();
        assertThat(accepts(configured.get(1), NEW)).isTrue();
    }

    @Test
    void the_client_stays_with_a_working_cluster_when_its_only_configured_server_leaves() {
        configured = List.of(ONE);
        discovered = List.of(at("127.0.0.2"), at("127.0.0.3"));
        assertThat(accepts(ONE, OLD)).isTrue();

        assertThat(accepts(ONE, NEW)).isFalse();
        assertThat(accepts(discovered.getFirst(), OLD)).isTrue();
    }

    @Test
    void discovered_servers_alone_cannot_change_the_cluster() {
        configured = List.of(ONE);
        discovered = List.of(at("127.0.0.2"), at("127.0.0.3"));
        assertThat(accepts(ONE, OLD)).isTrue();

        failed.addAll(discovered);
        discovered.forEach(server -> assertThat(accepts(server, NEW)).isFalse());
    }

    @Test
    void a_server_with_an_ipv4_and_an_ipv6_address_counts_once() {
        configured = List.of(at("localhost", "127.0.0.1"), at("localhost", "::1"));
        assertThat(accepts(configured.getFirst(), OLD)).isTrue();
        assertThat(accepts(configured.getFirst(), NEW)).isTrue();
    }

    @Test
    void the_only_server_with_an_ipv6_address_is_no_majority() {
        configured = List.of(at("127.0.0.1"), at("127.0.0.2"), at("::1"));
        assertThat(accepts(configured.getFirst(), OLD)).isTrue();
        assertThat(accepts(configured.getLast(), NEW)).isFalse();
    }
}
