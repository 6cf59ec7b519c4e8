package io.tamada.pg.settings;

import io.tamada.configuration.keys.PostgresKeys;
import io.tamada.ha.model.ConfigDocument;
import io.tamada.ha.model.MemberName;
import io.tamada.pg.hba.HbaRules;
import io.tamada.pg.internal.ControlledParameter;
import io.tamada.pg.internal.Credentials;
import io.tamada.pg.internal.Secret;
import io.tamada.pg.sql.ConnInfo;
import io.tamada.pg.sql.LocalAddress;
import io.tamada.pg.sql.PgVersion;
import io.tamada.pg.sql.Pgpass;
import io.tamada.pg.sql.ServerAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The parsed and validated `postgresql` section behind `PostgresSettings`. Immutable.
public final class ServerSettings {

    private static final String SCRAM = "scram-sha-256";

    private static final List<String> LOCAL_ONLY =
            List.of(
                    "connect_address",
                    "proxy_address",
                    "listen",
                    "config_dir",
                    "data_dir",
                    "pgpass",
                    "authentication");

    public final String scope;
    public final MemberName name;
    public final Path dataDir;
    public final Path configDir;
    public final String configBaseName;
    public final @Nullable Path binDir;
    public final Map<String, String> binNames;
    public final @Nullable String customConf;

    /// The password file of the WAL receiver.
    public final Path pgpass;

    /// Patroni's default password file, which all clusters of an operating system user share. The
    /// agent keeps a copy of [#pgpass] there. It is null if no separate copy is kept.
    public final @Nullable Path commonPgpass;

    public final @Nullable Path serverLog;
    public final ServerAddress listen;
    public final ServerAddress connectAddress;
    public final @Nullable ServerAddress proxyAddress;
    public final boolean useUnixSocket;
    public final boolean useUnixSocketRepl;
    public final String database;
    public final Credentials superuser;
    public final Credentials replication;
    public final Credentials rewind;
    public final RoleVariants<Map<String, String>> parameters;
    public final RoleVariants<List<String>> hba;
    public final RoleVariants<List<String>> ident;
    public final RoleVariants<List<String>> hosts;
    public final Map<String, String> recoveryConf;
    public final List<ReplicaMethod> replicaMethods;
    public final Map<String, ReplicaMethod> namedMethods;
    public final RepairSettings repair;

    /// Whether a change is held back if it fails a `TrialStart` or would lock out a connection.
    public final boolean trialStart;

    public final HookSettings hooks;
    public final Duration startTimeout;
    public final @Nullable String krbsrvname;
    public final BootstrapSettings bootstrap;

    private final ConfigDocument given;
    private final ConfigDocument givenBootstrap;

    private ServerSettings(
            String scope, MemberName name, ConfigDocument given, ConfigDocument givenBootstrap) {
        this.given = given;
        this.givenBootstrap = givenBootstrap;
        SettingsTree tree = new SettingsTree("postgresql", given);
        this.scope = scope;
        this.name = name;
        String data = tree.text("data_dir");
        if (data == null || data.isBlank()) {
            throw tree.invalidValue("data_dir", data, "the path of a data directory");
        }
        dataDir = Path.of(data).toAbsolutePath().normalize();
        configDir =
                Path.of(tree.text("config_dir", dataDir.toString())).toAbsolutePath().normalize();
        configBaseName = tree.text(PostgresKeys.CONFIG_BASE_NAME);
        String bin = tree.text("bin_dir");
        binNames = tree.texts("bin_name");
        binDir =
                bin == null || bin.isBlank()
                        ? PackagedBinaries.OF_HOST.choose(
                                serverProgram(), System.getenv().getOrDefault("PATH", ""), dataDir)
                        : Path.of(bin).toAbsolutePath();
        String custom = tree.text("custom_conf");
        customConf = custom == null || custom.isBlank() ? null : custom;
        String passwords = tree.text("pgpass");
        Path home = Path.of(System.getProperty("user.home", ".")).toAbsolutePath();
        UUID member = UUID.nameUUIDFromBytes(dataDir.toString().getBytes(StandardCharsets.UTF_8));
        Path own = home.resolve("tamada-" + member + ".pgpass");
        Path named =
                passwords == null ? home.resolve("pgpass") : Path.of(passwords).toAbsolutePath();
        // In a read-only home directory, only an existing file can be written.
        boolean separate = passwords == null && Pgpass.isWritable(own);
        pgpass = separate ? own : named;
        commonPgpass = separate ? named : null;
        String log = tree.text("server_log");
        serverLog = log == null ? null : Path.of(log).toAbsolutePath();
        listen = ServerAddress.parse("postgresql.listen", tree.text("listen", "localhost"));
        String connect = tree.text("connect_address");
        connectAddress =
                connect == null
                        ? new ServerAddress(LocalAddress.reachable(listen.host()), listen.port())
                        : ServerAddress.parse("postgresql.connect_address", connect);
        String proxy = tree.text("proxy_address");
        proxyAddress =
                proxy == null ? null : ServerAddress.parse("postgresql.proxy_address", proxy);
        useUnixSocket = tree.flag(PostgresKeys.USE_UNIX_SOCKET);
        useUnixSocketRepl = tree.flag(PostgresKeys.USE_UNIX_SOCKET_REPL);
        database = tree.text(PostgresKeys.DATABASE);
        SettingsTree authentication = tree.section("authentication");
        superuser = credentials(authentication.section("superuser"));
        replication = credentials(authentication.section("replication"));
        rewind =
                authentication.has("rewind")
                        ? credentials(authentication.section("rewind"))
                        : superuser;
        parameters = RoleVariants.of("parameters", key -> tree.has(key) ? tree.texts(key) : null);
        hba = RoleVariants.of("pg_hba", tree::lines);
        ident = RoleVariants.of("pg_ident", tree::lines);
        hosts = RoleVariants.of("pg_hosts", tree::lines);
        recoveryConf = tree.texts("recovery_conf");
        String methodsKey =
                tree.has("create_replica_methods")
                        ? "create_replica_methods"
                        : "create_replica_method";
        namedMethods = new LinkedHashMap<>();
        replicaMethods =
                tree
                        .words(
                                methodsKey,
                                List.of(PostgresKeys.CREATE_REPLICA_METHODS.defaultValue()))
                        .stream()
                        .map(method -> ReplicaMethod.of(method, tree))
                        .toList();
        tree.entries()
                .forEach((key, value) -> {
                    boolean method = value instanceof Map<?, ?> map && map.containsKey("command");
                    if (method || key.equals(ReplicaMethod.BASEBACKUP)) {
                        namedMethods.put(key, ReplicaMethod.of(key, tree));
                    }
                });
        repair = RepairSettings.of(tree, dataDir);
        trialStart = tree.flag(PostgresKeys.TRIAL_START);
        hooks = HookSettings.of(tree);
        startTimeout = Duration.ofSeconds(tree.integer(PostgresKeys.PG_CTL_TIMEOUT));
        krbsrvname = tree.text("krbsrvname");
        this.bootstrap = BootstrapSettings.of(new SettingsTree("bootstrap", givenBootstrap));
    }

    /// Parses the merged configuration.
    ///
    /// @param postgresql the effective `postgresql` section, see [#merge]
    /// @param bootstrap the `bootstrap` section; empty if there is none
    /// @throws IllegalArgumentException if a setting is invalid; the message names the setting, its
    ///   value and the expected value
    public static ServerSettings of(
            String scope, MemberName name, ConfigDocument postgresql, ConfigDocument bootstrap) {
        return new ServerSettings(scope, name, postgresql, bootstrap);
    }

    /// Merges these settings into a dynamic `postgresql` section. Parameters that must be equal on
    /// all members keep their current value if that section does not set them.
    public ServerSettings mergedWith(ConfigDocument dynamic) {
        ConfigDocument fallback =
                ConfigDocument.of(Map.of("parameters", given.section("parameters").root()));
        ConfigDocument shared = fallback.patched(ConfigDocument.of(entries(dynamic)));
        return of(scope, name, merge(shared, given), givenBootstrap);
    }

    /// Returns these settings with the binaries in another directory.
    public ServerSettings withBinDir(Path directory) {
        return of(
                scope,
                name,
                given.patched(ConfigDocument.of(Map.of("bin_dir", directory.toString()))),
                givenBootstrap);
    }

    /// Whether passwords must be stored as SCRAM for `pg_hba` to accept them. Before version 14,
    /// PostgreSQL stores MD5 by default.
    public boolean requiresScram() {
        Map<String, String> own = parameters.base();
        if (own != null && own.containsKey("password_encryption")) {
            return SCRAM.equals(own.get("password_encryption"));
        }
        return Stream.of(
                        hba.base() == null ? Stream.<String>empty() : hba.base().stream(),
                        hba.byRole().values().stream().flatMap(List::stream),
                        bootstrap.hba().stream())
                .flatMap(lines -> HbaRules.of(lines.toList()).rules().stream())
                .anyMatch(rule -> rule.method().equals(SCRAM));
    }

    /// Merges the local `postgresql` section into the dynamic one.
    ///
    /// Local settings take precedence, except for the parameters that must be equal on all members:
    /// those come only from the dynamic section. Member-specific settings such as `listen` and
    /// `data_dir` come only from the local section. An empty local `parameters` section overrides
    /// nothing.
    public static ConfigDocument merge(ConfigDocument dynamic, ConfigDocument local) {
        Map<String, @Nullable Object> shared = new LinkedHashMap<>(dynamic.root());
        shared.keySet().removeAll(LOCAL_ONLY);
        Map<String, @Nullable Object> own = entries(local);
        if (own.get("parameters") instanceof Map<?, ?> map) {
            Map<String, @Nullable Object> parameters = new LinkedHashMap<>();
            Set<String> controlled = ControlledParameter.names();
            map.forEach((key, value) -> {
                if (!controlled.contains(String.valueOf(key))) {
                    parameters.put(String.valueOf(key), value);
                }
            });
            own.put("parameters", parameters);
        }
        // Parameters are merged individually. Any other local key replaces the dynamic one
        // entirely.
        own.keySet().stream().filter(key -> !key.equals("parameters")).forEach(shared::remove);
        return ConfigDocument.of(shared).patched(ConfigDocument.of(own));
    }

    /// Copies a section without an empty `parameters` key, which as a patch would delete all
    /// parameters.
    private static Map<String, @Nullable Object> entries(ConfigDocument section) {
        Map<String, @Nullable Object> entries = new LinkedHashMap<>(section.root());
        entries.remove("parameters", null);
        return entries;
    }

    public MemberName name() {
        return name;
    }

    public Path dataDir() {
        return dataDir;
    }

    /// Returns the host name or address for local connections to the server.
    public String localHost() {
        return LocalAddress.reachable(listen.host());
    }

    /// Returns the superuser's password and client certificate settings in libpq format, for
    /// connections between servers; null if there are none.
    public @Nullable String superuserLogin() {
        Secret password = superuser.password();
        String login =
                new ConnInfo()
                        .put("password", password == null ? null : password.reveal())
                        .put("sslcert", superuser.tls().get("sslcert"))
                        .put("sslkey", superuser.tls().get("sslkey"))
                        .text(PgVersion.UNKNOWN);
        return login.isEmpty() ? null : login;
    }

    /// Returns the name of the PostgreSQL server executable, as shown in the process list.
    public String serverProgram() {
        return binNames.getOrDefault("postgres", "postgres");
    }

    /// Whether at least one replica creation method works without a running source server.
    public boolean canCloneWithoutLeader() {
        return replicaMethods.stream()
                .anyMatch(m -> m instanceof ReplicaMethod.CustomMethod custom && custom.noLeader());
    }

    /// Returns the connection URL published for clients. It contains the address and the database,
    /// but no credentials.
    public String connUrl() {
        return connUrl(connectAddress);
    }

    /// Returns the connection URL with another address.
    public String connUrl(ServerAddress address) {
        return "postgres://" + address.urlForm() + "/" + database;
    }

    /// Returns the connection URL published for clients that use a proxy; null if `proxy_address`
    /// is not set.
    public @Nullable String proxyUrl() {
        return proxyAddress == null ? null : connUrl(proxyAddress);
    }

    private static Credentials credentials(SettingsTree section) {
        Map<String, String> tls = new LinkedHashMap<>();
        for (String key : Credentials.TLS_KEYS) {
            String value = section.text(key);
            if (value != null) {
                tls.put(key, value);
            }
        }
        return new Credentials(
                section.text("username"),
                secret(section.text("password")),
                secret(section.text("sslpassword")),
                tls);
    }

    private static @Nullable Secret secret(@Nullable String text) {
        return text == null ? null : Secret.of(text);
    }

    /// Returns a parameter's value on a primary; null if it does not depend on the role.
    public @Nullable String parameterOfPrimary(String parameter) {
        String value = parameters.byRole().getOrDefault("primary", Map.of()).get(parameter);
        Map<String, String> base = parameters.base();
        if (value == null
                && parameters.byRole().values().stream()
                        .anyMatch(role -> role.containsKey(parameter))) {
            return base == null ? "" : base.getOrDefault(parameter, "");
        }
        return value;
    }
}
