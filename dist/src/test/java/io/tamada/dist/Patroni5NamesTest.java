package io.tamada.dist;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.configuration.ConfigurationReader;
import io.tamada.configuration.DynamicReview;
import io.tamada.configuration.Findings;
import io.tamada.configuration.LocalConfiguration;
import io.tamada.configuration.YamlReader;
import io.tamada.ha.HaAgent;
import io.tamada.ha.dcs.DcsProviders;
import io.tamada.ha.model.ConfigDocument;
import io.tamada.ha.model.MemberName;
import io.tamada.ha.model.MemberSettings;
import io.tamada.ha.port.internal.NoPeers;
import io.tamada.ha.time.SystemTime;
import io.tamada.ha.time.TimeSource;
import io.tamada.io.tls.PemTls;
import io.tamada.rest.RestServer;
import io.tamada.rest.RestSettings;
import io.tamada.testkit.Certificates;
import io.tamada.testkit.internal.Eventually;
import io.tamada.testkit.internal.FreePorts;
import io.tamada.testkit.internal.IdlePostgres;
import io.tamada.testkit.internal.InMemoryStore;
import io.tamada.testkit.internal.StoreNetwork;
import io.tamada.testkit.internal.Waiter;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// The settings, variables, routes and metrics that Patroni 5 has added or changed.
class Patroni5NamesTest {

    private static final DcsProviders STORES =
            DcsProviders.visibleTo(ConfigurationReader.class.getClassLoader());

    private static final String MEMBER =
            """
            scope: demo
            name: pg1
            restapi: {listen: '127.0.0.1:8008', connect_address: 'pg1.example:8008'}
            postgresql:
              listen: 127.0.0.1:5432
              connect_address: pg1.example:5432
              data_dir: /srv/data
              authentication:
                superuser: {username: postgres, password: one}
                replication: {username: replicator, password: two}
            """;

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '"',
            textBlock =
                    """
                    citus.databases                    | [shop, billing] | CITUS_DATABASES                   | shop,billing
                    etcd.verify                        | false           | ETCD_VERIFY                       | false
                    etcd.verify_hostname               | false           | ETCD_VERIFY_HOSTNAME              | off
                    etcd.hostname_checks_common_name   | true            | ETCD_HOSTNAME_CHECKS_COMMON_NAME  | yes
                    etcd3.verify                       | false           | ETCD3_VERIFY                      | false
                    etcd3.verify_hostname              | false           | ETCD3_VERIFY_HOSTNAME             | no
                    etcd3.hostname_checks_common_name  | true            | ETCD3_HOSTNAME_CHECKS_COMMON_NAME | true
                    etcd3.hosts                        | ['[::1]:2379', '[::1]:2381'] | ETCD3_HOSTS          | '[::1]:2379','[::1]:2381'
                    restapi.handshake_timeout          | 3               | RESTAPI_HANDSHAKE_TIMEOUT         | 3
                    restapi.request_timeout            | 7               | RESTAPI_REQUEST_TIMEOUT           | 7
                    restapi.max_request_body_size      | 2048            | RESTAPI_MAX_REQUEST_BODY_SIZE     | 2048
                    site                               | east            | SITE                              | east
                    postgresql.pg_hosts                | ['* a.crt a.key'] | |
                    postgresql.pg_hosts_primary        | ['* a.crt a.key'] | |
                    postgresql.pg_hosts_replica        | ['* a.crt a.key'] | |
                    postgresql.pg_hosts_standby_leader | ['* a.crt a.key'] | |
                    postgresql.parameters.hosts_file   | hosts.conf        | |
                    """)
    void a_local_setting_is_read_from_the_file_and_from_its_variable(
            String name, String yaml, @Nullable String variable, @Nullable String text) {
        String store = name.startsWith("etcd.") ? "etcd" : "etcd3";
        ConfigDocument file = yaml(MEMBER + store + ": {hosts: '127.0.0.1:2379'}");
        if (name.startsWith("citus.")) {
            file = file.with("citus.group", 1L);
        }
        Object value = value(yaml);

        assertThat(read(file.with(name, value), Map.of(), name)).isEqualTo(value);
        if (variable != null) {
            Object given = read(file, Map.of("PATRONI_" + variable, String.valueOf(text)), name);
            assertThat(given).asString().isEqualTo(String.valueOf(value));
        }
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '"',
            textBlock =
                    """
                    standby_cluster.application_name             | site_b
                    standby_cluster.port                         | '5432,5433'
                    synchronous_cross_site                       | any
                    synchronous_cross_site                       | local_only
                    synchronous_cross_site                       | remote_only
                    synchronous_cross_site                       | prefer_local
                    synchronous_cross_site                       | PREFER_REMOTE
                    synchronous_cross_site                       | balanced
                    manage_synchronized_standby_slots            | true
                    synchronous_mode                             | true
                    synchronous_mode_strict                      | true
                    failsafe_mode                                | false
                    postgresql.parameters.track_commit_timestamp | false
                    postgresql.pg_hosts                          | ['* a.crt a.key']
                    postgresql.pg_hosts_primary                  | ['* a.crt a.key']
                    postgresql.pg_hosts_replica                  | ['* a.crt a.key']
                    postgresql.pg_hosts_standby_leader           | ['* a.crt a.key']
                    """)
    void a_dynamic_setting_is_accepted_in_the_file_and_in_the_dcs(String name, String yaml) {
        ConfigDocument dynamic =
                yaml(name.startsWith("standby_cluster.")
                                ? "standby_cluster: {host: 'a,b'}"
                                : "ttl: 30")
                        .with(name, value(yaml));
        ConfigDocument file =
                yaml(MEMBER + "etcd3: {hosts: '127.0.0.1:2379'}")
                        .with("bootstrap.dcs", dynamic.root());

        assertThat(read(file, Map.of(), "bootstrap.dcs." + name)).isEqualTo(value(yaml));
        assertThat(DynamicReview.of(dynamic)).isEqualTo(new DynamicReview(List.of(), List.of()));
    }

    @Test
    void the_rest_api_has_the_route_and_the_metric(@TempDir Path directory) throws Exception {
        Certificates authority = Certificates.authority(directory);
        Path certificate = authority.sign("pg1", "127.0.0.1").both();
        String address = "127.0.0.1:" + FreePorts.next();
        RestSettings settings =
                RestSettings.of(
                        ConfigDocument.of(
                                Map.of("listen", address, "certfile", certificate.toString())));
        try (HaAgent member = member(address);
                RestServer _ = RestServer.start(settings, member, () -> {});
                HttpClient client =
                        HttpClient.newBuilder()
                                .sslContext(
                                        new PemTls("test", authority.ca(), null, null, true)
                                                .context())
                                .build()) {
            Eventually.await("the member has read the DCS", () -> member.status().view() != null);

            assertThat(send(client, "POST", address + "/wakeup")).isEqualTo("200 OK");
            assertThat(send(client, "GET", address + "/metrics"))
                    .contains("patroni_restapi_certificate_expiry{scope=\"demo\",name=\"pg1\"} ");
        }
    }

    private static HaAgent member(String address) {
        TimeSource time = new SystemTime();
        MemberName name = MemberName.of("pg1");
        HaAgent agent =
                HaAgent.builder()
                        .scope("demo")
                        .member(
                                MemberSettings.of(
                                        name,
                                        "https://" + address + "/patroni",
                                        "postgres://127.0.0.1/postgres"))
                        .store(
                                new InMemoryStore(time)
                                        .dcs(
                                                name,
                                                Duration.ofSeconds(30),
                                                Waiter.sleeping(time),
                                                StoreNetwork.PERFECT))
                        .postgres(new IdlePostgres())
                        .peers(new NoPeers())
                        .build();
        agent.start();
        return agent;
    }

    /// Returns the status and the body.
    private static String send(HttpClient client, String method, String target) throws Exception {
        HttpResponse<String> response =
                client.send(
                        HttpRequest.newBuilder(URI.create("https://" + target))
                                .method(method, HttpRequest.BodyPublishers.noBody())
                                .build(),
                        HttpResponse.BodyHandlers.ofString());
        return response.statusCode() + " " + response.body().strip();
    }

    /// Returns the effective value of a setting in a configuration that has no finding.
    private static @Nullable Object read(
            ConfigDocument file, Map<String, String> environment, String name) {
        LocalConfiguration local = ConfigurationReader.of(file::root, environment, STORES).read();
        assertThat(local.findings()).isEmpty();
        return local.document().at(name.split("\\."));
    }

    private static @Nullable Object value(String yaml) {
        return yaml("value: " + yaml).at("value");
    }

    private static ConfigDocument yaml(String text) {
        return YamlReader.mapping("test", text, new Findings()).document();
    }
}
