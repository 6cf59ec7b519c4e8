package io.tamada.dcs.etcd;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.dcs.etcd.NameServer.Service;
import io.tamada.dcs.etcd.ServiceRecords.Found;
import io.tamada.ha.time.Deadline;
import io.tamada.testkit.internal.Eventually;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class ServiceRecordsTest {

    private NameServer names;

    @BeforeEach
    void start() throws Exception {
        names = new NameServer();
    }

    @AfterEach
    void stop() {
        names.close();
    }

    private ServiceRecords records(@Nullable String suffix) {
        return new ServiceRecords("example.org", suffix, names.url());
    }

    @Test
    void servers_come_in_the_order_of_their_priority() {
        names.put(
                "_etcd-client._tcp.example.org",
                new Service(20, 2379, "b.example.org"),
                new Service(10, 2399, "a.example.org"));
        assertThat(records(null).find())
                .isEqualTo(
                        new Found(
                                List.of(
                                        new Endpoint("a.example.org", 2399),
                                        new Endpoint("b.example.org", 2379)),
                                false));
    }

    @Test
    void the_service_with_tls_comes_first() {
        names.put("_etcd-client._tcp.example.org", new Service(0, 1, "plain"));
        names.put("_etcd-client-ssl._tcp.example.org", new Service(0, 2, "tls"));
        assertThat(records(null).find())
                .isEqualTo(new Found(List.of(new Endpoint("tls", 2)), true));
    }

    @Test
    void a_suffix_tells_services_of_one_domain_apart() {
        names.put("_etcd-client._tcp.example.org", new Service(0, 1, "one"));
        names.put("_etcd-client-blue._tcp.example.org", new Service(0, 2, "two"));
        assertThat(records("blue").find())
                .isEqualTo(new Found(List.of(new Endpoint("two", 2)), false));
    }

    @Test
    void a_domain_without_records_has_no_servers() {
        assertThat(records(null).find()).isNull();
    }

    @Test
    @Tag("slow")
    void moved_servers_are_found_at_their_new_addresses() {
        names.put("_etcd._tcp.example.org", new Service(0, 1, "127.0.0.1"));
        EtcdServers servers = new EtcdServers(List.of(), false, Stores.TIME);
        ServiceLookup lookup = new ServiceLookup(records(null), servers, Stores.TIME);
        Eventually.await(
                "the first place",
                () -> {
                    lookup.require(Deadline.after(Stores.TIME, Duration.ofSeconds(5)));
                    return servers.names().equals(List.of(new Endpoint("127.0.0.1", 1)));
                });
        names.put("_etcd._tcp.example.org", new Service(0, 2, "127.0.0.1"));
        Eventually.await(
                "the second place",
                () -> {
                    lookup.noServerResponded();
                    return servers.names().equals(List.of(new Endpoint("127.0.0.1", 2)));
                });
    }
}
