package io.tamada.dist.cluster.setup;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.dist.cluster.fixture.Clusters;
import io.tamada.harness.Shell;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/// A host name or a certificate that would keep other hosts from connecting causes a warning, but
/// never a refusal.
@Tag("integration")
@Tag("full")
class HostIdentityTest {

    private static final String LOOPBACK =
            "this host resolves 'db1' to the loopback address 127.0.1.1";
    private static final String NO_CLIENT = "node.crt lacks the extended key usage clientAuth";
    private static final String NO_NAME = "node.crt does not include the name db1";

    @TempDir private Path folder;
    @RegisterExtension private final Clusters clusters = new Clusters();
    private final GeneratedHost.Ports ports = GeneratedHost.Ports.free();
    private GeneratedHost host;

    /// The only member, which listens on its name as a hand-written file has it.
    @BeforeEach
    void install() throws Exception {
        Path members = GeneratedHost.generate(folder, "db1");
        host = clusters.closing(new GeneratedHost(members, "node1", "db1", ports));
        host.edit("raft: {bind_addr: null}");
    }

    private String validated() throws Exception {
        Shell.Result result = host.tamada("--validate-config");
        assertThat(result.code()).as(result.both()).isZero();
        return result.both();
    }

    /// The partner does not resolve, so nothing connects to it.
    private void hasAPartnerOnAnotherHost() throws Exception {
        host.edit("raft: {partner_addrs: ['elsewhere.invalid:2222']}");
    }

    @Test
    void a_host_name_that_resolves_to_loopback_is_reported_for_each_port() throws Exception {
        hasAPartnerOnAnotherHost();

        assertThat(validated())
                .contains(
                        "raft.self_addr: " + LOOPBACK,
                        "restapi.listen: " + LOOPBACK,
                        "postgresql.listen: " + LOOPBACK);
        assertThat(host.tamada("doctor").both())
                .contains("problem: addresses: raft.self_addr", "set raft.bind_addr to 0.0.0.0:");
        host.start("tamada");
        host.awaitLog("raft.self_addr: " + LOOPBACK);
    }

    @Test
    void a_cluster_on_one_host_and_wildcards_cause_no_warning() throws Exception {
        host.edit("raft: {partner_addrs: ['db2:%s']}".formatted(ports.raft()));
        assertThat(validated()).isEmpty();

        host.edit(
                """
                raft: {partner_addrs: [], self_addr: '127.0.0.1:%s'}
                restapi: {listen: 'localhost:%s'}
                postgresql: {connect_address: '127.0.0.1:%s'}
                """
                        .formatted(ports.raft(), ports.rest(), ports.postgres()));
        assertThat(validated()).doesNotContain("loopback");

        hasAPartnerOnAnotherHost();
        host.edit(
                "raft: {self_addr: 'db1:%1$s', bind_addr: '0.0.0.0:%1$s'}".formatted(ports.raft()));
        assertThat(validated()).doesNotContain("loopback");
    }

    @Test
    void a_voter_names_its_address_and_its_certificate() throws Exception {
        hasAPartnerOnAnotherHost();
        host.reissue("extendedKeyUsage = serverAuth");

        host.start("tamada-raft-voter");

        host.awaitLog("is running");
        assertThat(host.log()).contains(LOOPBACK, NO_CLIENT);
    }

    @Test
    void what_a_certificate_lacks_is_named_before_the_start() throws Exception {
        host.reissue("extendedKeyUsage = serverAuth", "subjectAltName = DNS:other");

        assertThat(validated())
                .containsPattern("raft.certfile: .*" + NO_CLIENT)
                .containsPattern("ctl.certfile: .*" + NO_CLIENT)
                .containsPattern("restapi.certfile: .*" + NO_NAME)
                .as("verify-ca needs no name")
                .doesNotContain("ssl_cert_file");
        host.edit("postgresql: {authentication: {replication: {sslmode: verify-full}}}");
        assertThat(host.tamada("doctor").both())
                .contains(NO_CLIENT)
                .containsPattern("ssl_cert_file .*" + NO_NAME);
        host.start("tamada");
        host.awaitLog(NO_NAME);
        assertThat(host.log()).contains(NO_CLIENT);
    }

    @Test
    void a_certificate_without_purposes_or_with_only_a_wildcard_is_enough() throws Exception {
        host.reissue("subjectAltName = DNS:*.example.com");
        host.edit("restapi: {connect_address: 'DB1.example.com:8008'}");

        assertThat(validated()).doesNotContain("certificate");
    }

    /// PostgreSQL does not read the test's `hosts` file.
    private void lead() throws Exception {
        host.edit("postgresql: {listen: '127.0.0.1,127.0.1.1:%s'}".formatted(ports.postgres()));
        host.start("tamada");
        host.awaitLog("the leader with the lock");
    }

    @Test
    void the_doctor_expects_no_replication_from_the_loopback_address_of_the_name()
            throws Exception {
        host.edit(
                "postgresql: {pg_hba: ['host all all 127.0.0.1/32 md5', 'hostssl replication all 10.0.0.0/24 md5']}");
        lead();

        assertThat(host.tamada("doctor").both()).doesNotContain("replicator");
    }

    @Test
    void a_renewal_and_a_reload_name_what_a_certificate_lacks() throws Exception {
        lead();

        host.reissue("extendedKeyUsage = serverAuth", "subjectAltName = DNS:localhost");
        host.control("list");
        host.awaitLog(NO_CLIENT + ", which the previous one had");
        host.awaitLog("lacks the alternative name db1");

        host.reload();
        host.awaitLog(NO_NAME);
    }
}
