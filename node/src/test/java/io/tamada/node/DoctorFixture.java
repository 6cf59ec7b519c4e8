package io.tamada.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.configuration.ConfigurationReader;
import io.tamada.dcs.Json;
import io.tamada.ha.dcs.DcsProviders;
import io.tamada.ha.dcs.ReadResult;
import io.tamada.ha.model.ClusterView;
import io.tamada.ha.model.MemberName;
import io.tamada.ha.model.MemberStatus;
import io.tamada.ha.model.SystemId;
import io.tamada.node.doctor.GuardTrial;
import io.tamada.node.internal.DoctorReport;
import io.tamada.node.internal.NodeChecks;
import io.tamada.testkit.internal.FreePorts;
import io.tamada.testkit.internal.ManualTime;
import io.tamada.testkit.internal.ShelfProvider;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.zip.CRC32C;
import org.assertj.core.api.InstanceOfAssertFactories;
import org.jspecify.annotations.Nullable;

/// A host with a correct configuration, into which a test introduces a fault.
final class DoctorFixture implements GuardTrial {

    static final String SYSTEM_ID = "7300000000000000001";
    static final Instant TODAY = Instant.parse("2030-01-01T12:00:00Z");

    /// The length of the control file's fields, which the checksum follows.
    private static final int CONTROL_BYTES = 288;

    final Path home;
    final Path programs;
    final Path data;
    final Path file;
    final ManualTime time = new ManualTime();
    final Map<String, String> environment = new TreeMap<>();
    String yaml;
    ReadResult shown = new ReadResult.Seen(ClusterView.EMPTY);
    boolean guarded = true;
    int code;

    DoctorFixture(Path home) throws IOException {
        this.home = Files.createDirectories(home);
        programs = Files.createDirectory(home.resolve("bin"));
        data = home.resolve("data");
        file = home.resolve("node.yml");
        time.setWall(TODAY);
        for (String name :
                List.of(
                        "postgres",
                        "pg_ctl",
                        "initdb",
                        "pg_controldata",
                        "pg_basebackup",
                        "pg_rewind")) {
            program(name, "15.6");
        }
        yaml =
                """
                scope: demo
                name: node1
                shelf: {host: %1$s}
                restapi:
                  listen: 127.0.0.2:%2$d
                  connect_address: 127.0.0.2:%2$d
                bootstrap:
                  dcs:
                    ttl: 30
                    loop_wait: 10
                    retry_timeout: 10
                    postgresql:
                      use_pg_rewind: true
                      parameters: {max_connections: 100}
                  initdb: [data-checksums]
                postgresql:
                  listen: 127.0.0.2:%3$d
                  connect_address: 127.0.0.2:%3$d
                  data_dir: %1$s/data
                  bin_dir: %1$s/bin
                  pgpass: %1$s/pgpass
                  pg_hba:
                  - host replication repl 127.0.0.0/8 scram-sha-256
                  - host all all 127.0.0.0/8 scram-sha-256
                  authentication:
                    superuser: {username: postgres, password: open-sesame-super}
                    replication: {username: repl, password: open-sesame-repl}
                """
                        .formatted(home, FreePorts.next(), FreePorts.next());
    }

    void program(String name, String version) throws IOException {
        script(name, "echo '" + name + " (PostgreSQL) " + version + "'\n");
    }

    void script(String name, String body) throws IOException {
        Path script = programs.resolve(name);
        Files.writeString(script, "#!/bin/sh\n" + body);
        Files.setPosixFilePermissions(script, PosixFilePermissions.fromString("rwxr-xr-x"));
    }

    /// Data as PostgreSQL leaves it.
    void fillData() throws IOException {
        Files.createDirectories(data.resolve("global"));
        Files.createDirectories(data.resolve("pg_wal"));
        Files.setPosixFilePermissions(data, PosixFilePermissions.fromString("rwx------"));
        Files.writeString(data.resolve("PG_VERSION"), "15\n");
        ByteBuffer control = ByteBuffer.allocate(512).order(ByteOrder.nativeOrder());
        control.putLong(Long.parseLong(SYSTEM_ID));
        CRC32C checksum = new CRC32C();
        checksum.update(control.array(), 0, CONTROL_BYTES);
        control.putInt(CONTROL_BYTES, (int) checksum.getValue());
        Files.write(data.resolve("global/pg_control"), control.array());
    }

    /// A cluster with another member, reached where nobody asks it.
    ClusterView.Builder cluster() {
        return ClusterView.builder()
                .initialized(new SystemId(SYSTEM_ID))
                .member(
                        MemberStatus.builder(MemberName.of("node2"))
                                .connUrl("postgres://127.0.0.3:5432/postgres")
                                .build());
    }

    void shows(ClusterView.Builder view) {
        shown = new ReadResult.Seen(view.build());
    }

    /// Replaces something that must be there.
    void edit(String from, String to) {
        if (!yaml.contains(from)) {
            throw new IllegalArgumentException("the configuration has no '" + from + "'");
        }
        yaml = yaml.replace(from, to);
    }

    static final String NOTE = "{severity=note";

    /// What the doctor says: each finding's text with its reason and remedy.
    List<String> examine() throws IOException {
        if (!Files.exists(file)) {
            Files.writeString(file, yaml);
            Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-------"));
        }
        ShelfProvider.STOCK.put(home.toString(), new ReadOnlyDcs(shown));
        String out;
        try {
            DcsProviders providers = DcsProviders.visibleTo(getClass().getClassLoader());
            DoctorReport report =
                    NodeChecks.diagnose(
                            new ConfigurationReader(file, environment, providers).read(),
                            environment,
                            providers,
                            this,
                            time);
            code = report.exitCode();
            out = report.json();
            assertThat(Json.parse(out))
                    .asInstanceOf(InstanceOfAssertFactories.LIST)
                    .filteredOn(each -> !each.toString().startsWith(NOTE))
                    .hasSize(report.problems() + report.warnings());
            assertThat(report.problems() > 0).isEqualTo(code == 1);
        } catch (InterruptedException e) {
            throw new IllegalStateException(e);
        } finally {
            ShelfProvider.STOCK.remove(home.toString());
        }
        return Json.parse(out) instanceof List<?> list
                ? list.stream().map(String::valueOf).toList()
                : List.of("no list: " + out);
    }

    @Override
    public @Nullable String failure(Path dataDir) {
        return guarded ? null : "it is missing";
    }
}
