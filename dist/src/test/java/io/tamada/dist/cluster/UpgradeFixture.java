package io.tamada.dist.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.dist.Programs;
import io.tamada.harness.Cluster;
import io.tamada.harness.ClusterBuilder;
import io.tamada.harness.Member;
import io.tamada.testkit.internal.Eventually;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.List;
import java.util.stream.Stream;

/// A cluster with the kinds of data that an upgrade can get wrong, and the assertions about it.
final class UpgradeFixture {

    private static final String CONTENT =
            """
            CREATE EXTENSION amcheck;
            CREATE EXTENSION hstore;
            CREATE TABLE kept (id serial PRIMARY KEY, tags hstore, long text) TABLESPACE extra;
            INSERT INTO kept (tags, long) SELECT hstore('n', n::text), repeat(md5(n::text), n % 300) FROM generate_series(1, 3000) n;
            CREATE UNLOGGED TABLE scratch AS SELECT generate_series(1, 100) n;
            SELECT lo_from_bytea(4242, convert_to(repeat('large', 10000), 'UTF8'));
            """;

    private static final String DIGEST =
            "SELECT md5(string_agg(k::text, '' ORDER BY id)) || md5(lo_get(4242)) FROM kept k";

    final Cluster cluster;
    final Member leader;

    /// The standby that the plan holds unless told otherwise.
    final Member held;

    final Member linked;

    /// Starts three members. Each has its tablespace in its own directory.
    ///
    /// @param layout changes a member's configuration before its first start
    UpgradeFixture(ClusterBuilder builder, Layout layout) throws Exception {
        cluster = builder.build();
        leader = cluster.member("pg1");
        linked = cluster.member("pg2");
        held = cluster.member("pg3");
        for (Member member : cluster.members()) {
            Files.createDirectory(tablespace(member));
            member.edit(
                    "postgresql: {basebackup: {checkpoint: fast, tablespace-mapping: '%s=%s'}}"
                            .formatted(tablespace(leader), tablespace(member)));
            layout.apply(member);
        }
        leader.start();
        cluster.awaitPrimary();
        leader.query("CREATE TABLESPACE extra LOCATION '" + tablespace(leader) + "'");
        leader.query(CONTENT);
        leader.query("VACUUM");
        linked.start();
        held.start();
        cluster.awaitHealthy();
    }

    interface Layout {
        Layout PLAIN = _ -> {};

        void apply(Member member) throws IOException;
    }

    static Path programs(int version) {
        return Programs.unpacked(
                        "postgresql-" + version,
                        "usr/lib/postgresql/" + version + "/bin/pg_upgrade")
                .resolveSibling("");
    }

    static Path tablespace(Member member) {
        return member.folder().resolve("extra");
    }

    String upgrade(int version, String... options) throws IOException, InterruptedException {
        return command(
                Stream.concat(
                                Stream.of("--bin-dir", programs(version).toString()),
                                Stream.of(options))
                        .toArray(String[]::new));
    }

    String command(String... options) throws IOException, InterruptedException {
        return command(cluster, options);
    }

    static String command(Cluster cluster, String... options)
            throws IOException, InterruptedException {
        return cluster.ctl(
                Stream.concat(Stream.of("upgrade", "demo", "--force"), Stream.of(options))
                        .toArray(String[]::new));
    }

    static String digest(Member member) throws SQLException {
        return member.query(DIGEST);
    }

    /// Identifies the file of the table `kept`, which stays the same unless it is copied.
    static Object tableFile(Member member) throws IOException, SQLException {
        return Files.getAttribute(
                member.data().resolve(member.query("SELECT pg_relation_filepath('kept')")),
                "unix:ino");
    }

    /// Waits until these members run a version and have the same rows.
    static void awaitVersion(int version, String digest, List<Member> members) {
        for (Member member : members) {
            Eventually.await(
                    member + " runs version " + version + " with all rows",
                    Cluster.TIMEOUT,
                    () -> {
                        assertThat(member.query("SHOW server_version_num"))
                                .startsWith(Integer.toString(version));
                        assertThat(digest(member)).isEqualTo(digest);
                        return true;
                    });
        }
    }

    /// The names beside a member's data directory and its tablespace that an upgrade has made.
    static List<String> leftovers(Member member) throws IOException {
        try (Stream<Path> entries = Files.list(member.folder())) {
            return entries.map(entry -> entry.getFileName().toString())
                    .filter(name -> name.contains(".upgrade"))
                    .sorted()
                    .toList();
        }
    }

    /// Verifies the indexes and tables of a running member, stops it, and verifies every page.
    static void assertIntact(Member member, int version) throws Exception {
        member.query("ALTER EXTENSION amcheck UPDATE");
        member.query(
                "SELECT bt_index_parent_check(c.oid, true) FROM pg_class c JOIN pg_am a ON a.oid = c.relam WHERE amname = 'btree' AND relkind = 'i'");
        assertThat(
                        member.query(
                                "SELECT count(*) FROM pg_class c, verify_heapam(c.oid) WHERE relkind IN ('r', 't')"))
                .isEqualTo("0");
        member.stop();
        Process checksums =
                new ProcessBuilder(
                                programs(version).resolve("pg_checksums").toString(),
                                "--check",
                                member.data().toString())
                        .redirectErrorStream(true)
                        .start();
        String output =
                new String(checksums.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(checksums.waitFor()).as(output).isZero();
    }

    /// Writes a shell script.
    static Path script(Path file, String text) throws IOException {
        Files.writeString(file, "#!/bin/sh\n" + text + "\n");
        assertThat(file.toFile().setExecutable(true)).isTrue();
        return file;
    }
}
