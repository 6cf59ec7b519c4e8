package io.tamada.harness;

import io.tamada.ha.model.ConfigDocument;
import io.tamada.testkit.internal.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// Configures a [Cluster]: by default three members with the embedded DCS on free loopback ports.
///
/// The defaults are as strict as a production installation. Every login needs a password, the
/// superuser may log in only over the Unix-domain socket, clients are an unprivileged
/// [Account#APPLICATION], and commands to the REST API need authentication.
public final class ClusterBuilder {

    private static final String DEFAULTS =
            """
            scope: %s
            restapi: {authentication: %s}
            bootstrap:
              dcs:
                maximum_lag_on_failover: 1048576
                postgresql:
                  use_pg_rewind: true
                  parameters: {max_connections: 50, shared_buffers: 16MB, max_wal_size: 512MB}
              initdb: [data-checksums, {encoding: UTF8}, {locale: C}]
            postgresql:
              use_unix_socket: true
              pg_hba:
              - local all all scram-sha-256
              - host all postgres all reject
              - host all all all scram-sha-256
              - host replication replicator all scram-sha-256
              authentication: {superuser: %s, replication: %s, rewind: %s}
            """
                    .formatted(
                            Cluster.SCOPE,
                            login(Account.OPERATOR),
                            login(Account.SUPERUSER),
                            login(Account.REPLICATION),
                            login(Account.REWIND));

    /// Run after the bootstrap, which may have restored a backup that has all this.
    private static final String APPLICATION_SETUP =
            """
            DO $$ BEGIN
                CREATE ROLE %1$s LOGIN PASSWORD '%2$s';
            EXCEPTION WHEN duplicate_object THEN
            END $$;
            GRANT CREATE ON SCHEMA public TO %1$s;
            CREATE TABLE IF NOT EXISTS %3$s (id bigint);
            ALTER TABLE %3$s OWNER TO %1$s;
            """
                    .formatted(
                            Account.APPLICATION.user(),
                            Account.APPLICATION.password(),
                            AcknowledgedWrites.TABLE);

    private final Path folder;
    private final Software software;
    private final Map<String, String> environment = new HashMap<>();
    private Path postgres;
    private ConfigDocument settings = YamlText.parse(DEFAULTS);
    private IntFunction<ConfigDocument> files = _ -> ConfigDocument.EMPTY;
    private List<Host> hosts = Collections.nCopies(3, Host.LOOPBACK);
    private String prefix = Cluster.NAME_PREFIX;
    private String volume = "";
    private int observers;
    private boolean samePort;
    private @Nullable Dcs dcs;
    private Consumer<Cluster> onBuild = _ -> {};

    /// @param folder gets a directory for each member
    /// @param postgres the directory of PostgreSQL's programs
    public ClusterBuilder(Path folder, Software software, Path postgres) {
        this.folder = folder;
        this.software = software;
        this.postgres = postgres;
        timings(Timings.TESTS);
    }

    private static String login(Account account) {
        return "{username: %s, password: %s}".formatted(account.user(), account.password());
    }

    /// So many members, all on the loopback address.
    public ClusterBuilder members(int count) {
        return hosts(Collections.nCopies(count, Host.LOOPBACK));
    }

    /// So many members whose servers listen on the same port, each at its own loopback address.
    public ClusterBuilder membersOnOnePort(int count) {
        samePort = true;
        return hosts(
                IntStream.rangeClosed(1, count)
                        .mapToObj(number -> new Host("127.0.0." + number, List.of()))
                        .toList());
    }

    /// One member on each of these hosts.
    public ClusterBuilder hosts(List<Host> all) {
        hosts = List.copyOf(all);
        return this;
    }

    /// Makes the last members observers, which have no vote in the embedded DCS.
    public ClusterBuilder observers(int count) {
        observers = count;
        return this;
    }

    /// Members are named with this prefix and a number from 1.
    public ClusterBuilder names(String namePrefix) {
        prefix = namePrefix;
        return this;
    }

    /// Puts each member's data, and that of the embedded DCS, into this subdirectory of its own
    /// directory, where a disk can be mounted.
    public ClusterBuilder volume(String subdirectory) {
        volume = subdirectory;
        return this;
    }

    /// Replaces the embedded DCS.
    public ClusterBuilder dcs(Dcs other) {
        dcs = other;
        return this;
    }

    /// Another directory of PostgreSQL's programs.
    public ClusterBuilder postgres(Path programs) {
        postgres = programs;
        return this;
    }

    /// Adds a variable to the environment of every agent and of the operator's command.
    public ClusterBuilder environment(String name, String value) {
        environment.put(name, value);
        return this;
    }

    /// Replaces the defaults, and all settings so far, by a file for each member's index. Only its
    /// name, addresses and paths are changed; its passwords must be those of [Account].
    public ClusterBuilder files(IntFunction<ConfigDocument> byMember) {
        files = byMember;
        settings = ConfigDocument.EMPTY;
        return this;
    }

    /// Merges YAML into every member's configuration file; null deletes a key.
    public ClusterBuilder settings(String yaml) {
        settings = settings.patched(YamlText.parse(yaml));
        return this;
    }

    /// Merges YAML into the initial dynamic configuration, `bootstrap.dcs`.
    public ClusterBuilder dynamic(String yaml) {
        return settings("bootstrap:\n  dcs:\n" + yaml.indent(4));
    }

    /// Adds PostgreSQL parameters, each as `name: value`, to the initial dynamic configuration.
    public ClusterBuilder parameters(String... parameters) {
        return dynamic("postgresql: {parameters: {%s}}".formatted(String.join(", ", parameters)));
    }

    public ClusterBuilder timings(Timings timings) {
        return dynamic(timings.yaml());
    }

    /// Lets the superuser log in over TCP with its password, and makes the agent do so.
    public ClusterBuilder superuserOverTcp() {
        return settings(
                """
                postgresql:
                  use_unix_socket: false
                  pg_hba:
                  - local all all scram-sha-256
                  - host all all all scram-sha-256
                  - host replication replicator all scram-sha-256
                """);
    }

    /// Is given the cluster before any member starts, for instance to close it later.
    public ClusterBuilder onBuild(Consumer<Cluster> listener) {
        onBuild = listener;
        return this;
    }

    /// Writes the members' files and starts nothing.
    public Cluster build() throws IOException {
        Dcs used =
                dcs != null
                        ? dcs
                        : new EmbeddedDcs(
                                folder, software, hosts.subList(0, hosts.size() - observers));
        int sharedPort = samePort ? FreePorts.next() : 0;
        List<Member> members = new ArrayList<>();
        for (Host host : hosts) {
            String name = prefix + (members.size() + 1);
            Path own = Files.createDirectories(folder.resolve(name)).toRealPath();
            int port = samePort ? sharedPort : FreePorts.next();
            Path disk = own.resolve(volume);
            Member member = new Member(name, own, disk, host, FreePorts.next(), port, software);
            member.environment().putAll(environment);
            member.save(
                    files.apply(members.size())
                            .patched(ownSettings(member))
                            .patched(YamlText.parse(used.section(members.size(), disk)))
                            .patched(settings));
            members.add(member);
        }
        Cluster cluster = new Cluster(members, used, software);
        onBuild.accept(cluster);
        return cluster;
    }

    /// Starts the cluster and waits until it is healthy.
    public Cluster start() throws IOException {
        Cluster cluster = build();
        try {
            cluster.start();
            cluster.awaitHealthy();
            return cluster;
        } catch (IOException | RuntimeException | AssertionError e) {
            cluster.close();
            throw e;
        }
    }

    private ConfigDocument ownSettings(Member member) throws IOException {
        Path setup = PrivateFiles.write(member.folder().resolve("setup.sql"), APPLICATION_SETUP);
        return YamlText.parse(
                """
                name: %1$s
                restapi: {listen: '%2$s', connect_address: '%2$s'}
                bootstrap: {post_bootstrap: '"%5$s/psql" -Xq -v ON_ERROR_STOP=1 -f "%6$s" -d'}
                postgresql:
                  listen: '%3$s'
                  connect_address: '%3$s'
                  data_dir: '%7$s'
                  bin_dir: '%5$s'
                  pgpass: '%4$s/pgpass'
                  parameters: {unix_socket_directories: '%4$s'}
                """
                        .formatted(
                                member.name(),
                                member.restAddress(),
                                member.postgresAddress(),
                                member.folder(),
                                postgres,
                                setup,
                                member.data()));
    }
}
