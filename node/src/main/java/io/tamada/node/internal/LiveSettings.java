package io.tamada.node.internal;

import io.tamada.citus.CitusSettings;
import io.tamada.configuration.DynamicReview;
import io.tamada.configuration.LocalConfiguration;
import io.tamada.ha.HaAgent;
import io.tamada.ha.model.ClusterSettings;
import io.tamada.ha.model.ConfigDocument;
import io.tamada.ha.model.LocalPostgres;
import io.tamada.ha.model.MemberSettings;
import io.tamada.ha.model.internal.Errors;
import io.tamada.ha.port.internal.ServerListener;
import io.tamada.pg.PostgresManager;
import io.tamada.pg.PostgresSettings;
import io.tamada.rest.RestSettings;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// The effective settings: the local configuration merged over the dynamic configuration. They are
/// recomputed when either changes.
public final class LiveSettings {

    private static final System.Logger LOG = System.getLogger(LiveSettings.class.getName());

    /// The local configuration as the user has written it, without the `bin_dir` that a major
    /// upgrade has chosen.
    private volatile LocalConfiguration given;

    private volatile LocalConfiguration local;
    private volatile @Nullable HaAgent agent;
    private volatile @Nullable MemberSettings lastMember;
    private volatile Function<PostgresSettings, String> address = PostgresSettings::connUrl;
    private @Nullable Inputs lastInputs;
    private volatile String lastProblem = "";
    private volatile List<String> lastUnusable = List.of();
    private volatile List<String> lastIgnored = List.of();

    private record Inputs(PostgresSettings postgres, RestSettings rest) {}

    public LiveSettings(LocalConfiguration local) {
        this.given = local;
        this.local = UpgradedPrograms.applied(local);
    }

    public LocalConfiguration local() {
        return local;
    }

    public LocalConfiguration given() {
        return given;
    }

    public synchronized void use(LocalConfiguration changed) {
        given = changed;
        local = UpgradedPrograms.applied(changed);
        HaAgent running = agent;
        if (running != null) {
            running.useSite(site());
        }
    }

    /// Selects `bin_dir` again. It is called when a major upgrade or its rollback may have replaced
    /// the data directory.
    public synchronized void choosePrograms() {
        use(given);
    }

    /// Returns the effective `postgresql` section.
    public ConfigDocument section(ClusterSettings cluster) {
        LocalConfiguration own = local;
        return PostgresSettings.merge(
                own.interpretDynamic(cluster.document(), new ArrayList<>()).section("postgresql"),
                own.document().section("postgresql"));
    }

    /// Returns the agent's dynamic configuration, or `initial` before the agent exists.
    public ClusterSettings cluster(ClusterSettings initial) {
        HaAgent running = agent;
        return running == null ? initial : running.status().settings();
    }

    /// Sets the agent to notify when the dynamic configuration changes the member settings.
    public void follow(HaAgent running) {
        agent = running;
        running.useSite(site());
    }

    private @Nullable String site() {
        String site = Objects.toString(given.document().at("site"), "");
        return site.isBlank() ? null : site;
    }

    /// Returns the PostgreSQL settings for a dynamic configuration.
    ///
    /// @throws IllegalArgumentException if a value is invalid
    public PostgresSettings postgres(ClusterSettings cluster) {
        return postgres(local, cluster);
    }

    /// Returns the PostgreSQL settings for a local configuration that has not been applied yet.
    public PostgresSettings postgres(LocalConfiguration own, ClusterSettings cluster) {
        List<String> unusable = new ArrayList<>();
        ConfigDocument dynamic = own.interpretDynamic(cluster.document(), unusable);
        report(unusable);
        return merged(own, dynamic);
    }

    /// Returns the PostgreSQL settings for a dynamic configuration that is only being checked.
    public PostgresSettings candidate(ClusterSettings cluster) {
        return merged(local, local.interpretDynamic(cluster.document(), new ArrayList<>()));
    }

    private static PostgresSettings merged(LocalConfiguration own, ConfigDocument dynamic) {
        ConfigDocument merged =
                PostgresSettings.merge(
                        dynamic.section("postgresql"), own.document().section("postgresql"));
        ConfigDocument bootstrap = own.document().section("bootstrap");
        PostgresSettings settings = PostgresSettings.of(own.scope(), own.name(), merged, bootstrap);
        return own.citusGroup() == null
                ? settings
                : PostgresSettings.of(
                        own.scope(),
                        own.name(),
                        CitusSettings.withParameters(merged, settings.localHost()),
                        bootstrap);
    }

    /// Logs the problems, unless they are the same as last time.
    private void report(List<String> unusable) {
        if (!unusable.equals(lastUnusable)) {
            lastUnusable = List.copyOf(unusable);
            unusable.forEach(problem ->
                    LOG.log(System.Logger.Level.WARNING, "Dynamic configuration: {0}", problem));
        }
    }

    /// Logs the keys that have no effect, each when it first appears.
    private void reportIgnoredKeys(ClusterSettings cluster) {
        List<String> before = lastIgnored;
        List<String> ignored = DynamicReview.ignoredKeys(cluster.document());
        lastIgnored = ignored;
        ignored.stream()
                .filter(key -> !before.contains(key))
                .forEach(key ->
                        LOG.log(System.Logger.Level.WARNING, "Dynamic configuration: {0}", key));
    }

    /// Returns the PostgreSQL settings for a running server. Returns null if the new configuration
    /// is invalid, so that the current settings stay in effect.
    public @Nullable PostgresSettings effective(ClusterSettings cluster) {
        reportIgnoredKeys(cluster);
        try {
            PostgresSettings settings = postgres(cluster);
            HaAgent running = agent;
            MemberSettings before = lastMember;
            MemberSettings member =
                    member(settings, RestSettings.of(local.document().section("restapi")));
            if (running != null && !member.equals(before)) {
                running.reload(member);
            }
            lastProblem = "";
            return settings;
        } catch (IllegalArgumentException e) {
            String problem = Errors.text(e);
            if (!problem.equals(lastProblem)) {
                lastProblem = problem;
                LOG.log(
                        System.Logger.Level.ERROR,
                        "Invalid configuration; keeping the previous settings: {0}",
                        problem);
            }
            return null;
        }
    }

    /// Makes this manager the source of the member's `conn_url`.
    public void useAddressOf(PostgresManager manager) {
        address = manager::connUrl;
    }

    /// Returns a listener that updates the member's `conn_url` when the address of the running
    /// server changes.
    public ServerListener listener() {
        return new ServerListener() {
            @Override
            public void observed(LocalPostgres seen) {
                updateAddress();
            }
        };
    }

    private synchronized void updateAddress() {
        HaAgent running = agent;
        MemberSettings before = lastMember;
        Inputs inputs = lastInputs;
        if (running != null
                && before != null
                && inputs != null
                && !address.apply(inputs.postgres()).equals(before.connUrl())) {
            running.reload(member(inputs.postgres(), inputs.rest()));
        }
    }

    public synchronized MemberSettings member(PostgresSettings postgres, RestSettings rest) {
        lastInputs = new Inputs(postgres, rest);
        LocalConfiguration own = local;
        MemberSettings member =
                new MemberSettings(
                        own.name(),
                        rest.apiUrl(),
                        address.apply(postgres),
                        own.tags(),
                        own.mayInitialize(),
                        postgres.useRewind(),
                        postgres.removeDataOnRewindFailure(),
                        postgres.removeDataOnDivergedTimelines(),
                        postgres.removeDataOnMissingWal(),
                        postgres.cloneWithoutLeader(),
                        postgres.proxyUrl());
        lastMember = member;
        return member;
    }
}
