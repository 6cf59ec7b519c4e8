package io.tamada.dist.cluster;

import io.tamada.dist.Page;
import io.tamada.dist.Programs;
import io.tamada.ha.model.ConfigDocument;
import io.tamada.harness.Cluster;
import io.tamada.harness.ClusterBuilder;
import io.tamada.harness.Member;
import io.tamada.harness.PrivateFiles;
import io.tamada.harness.YamlText;
import io.tamada.testkit.Certificates;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Objects;

/// The shipped three-member sample, with the addresses, paths and passwords of this host.
final class SampleCluster {
    private SampleCluster() {}

    static ConfigDocument sample() throws IOException {
        return YamlText.parse(
                here(
                        Files.readString(
                                Programs.agent().resolveSibling("../examples/three-members.yml"))));
    }

    /// Returns what the security page adds to the sample.
    ///
    /// @param files stands for `/etc/tamada`
    static ConfigDocument security(Path files) throws IOException {
        Page page = new Page("security.md");
        String yaml = page.settings("REST API") + page.settings("TLS for PostgreSQL and Raft");
        return YamlText.parse(here(yaml).replace("/etc/tamada", files.toString()))
                .patched(
                        YamlText.parse(
                                "restapi: {listen: null, connect_address: null, authentication: null}"));
    }

    private static String here(String yaml) {
        return yaml.replace("10.0.0.", "127.0.0.");
    }

    /// Returns when the cluster is healthy and has rehearsed everything.
    ///
    /// @param secured whether to follow the security page too
    static Cluster start(ClusterBuilder builder, boolean secured)
            throws IOException, InterruptedException {
        Cluster cluster =
                builder.dynamic("{ttl: null, loop_wait: null, retry_timeout: null}")
                        .dynamic(YamlText.format(sample().section("bootstrap").section("dcs")))
                        .parameters("shared_buffers: 16MB")
                        .settings(
                                YamlText.format(
                                        ConfigDocument.of(
                                                Map.of(
                                                        "postgresql",
                                                        Map.of(
                                                                "pg_hba",
                                                                Objects.requireNonNull(
                                                                        sample().at(
                                                                                        "postgresql",
                                                                                        "pg_hba")))))))
                        .settings("postgresql: {use_unix_socket: null}")
                        .build();
        Certificates authority =
                Certificates.authority(cluster.members().getFirst().folder().resolveSibling("pki"));
        for (Member member : cluster.members()) {
            member.environment().put("TAMADA_JAVA_OPTS", "-Duser.home=" + member.folder());
            if (secured) {
                Certificates.Signed own = authority.sign(member.name(), member.host().address());
                Files.copy(authority.ca(), member.folder().resolve("ca.crt"));
                Files.copy(own.certificate(), member.folder().resolve("node.crt"));
                PrivateFiles.write(
                        member.folder().resolve("node.key"), Files.readString(own.key()));
                member.edit(security(member.folder()));
            }
        }
        cluster.start();
        Verdicts.awaitRehearsed(cluster);
        return cluster;
    }
}
