package io.tamada.node;

import io.tamada.citus.CitusSettings;
import io.tamada.configuration.LocalConfiguration;
import io.tamada.ha.HaAgent;
import io.tamada.ha.model.ClusterSettings;
import io.tamada.ha.model.ConfigDocument;
import io.tamada.ha.model.MemberSettings;
import io.tamada.pg.PostgresSettings;
import io.tamada.rest.RestSettings;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// What is in force: the local configuration laid over the dynamic one, anew whenever one of them
/// changes.
final class LiveSettings {

    private static final System.Logger LOG = System.getLogger(LiveSettings.class.getName());

    private volatile LocalConfiguration local;
    private volatile @Nullable HaAgent agent;
    private volatile @Nullable MemberSettings lastMember;
    private volatile String lastProblem = "";
    private volatile List<String> lastUnusable = List.of();

    LiveSettings(LocalConfiguration local) {
        this.local = local;
    }

    LocalConfiguration local() {
        return local;
    }

    void use(LocalConfiguration changed) {
        local = changed;
    }

    /// Tells this agent from now on when the dynamic configuration changes what its member may do.
    void follow(HaAgent running) {
        agent = running;
    }

    /// PostgreSQL's settings under a dynamic configuration.
    ///
    /// @throws IllegalArgumentException for a value that won't do
    PostgresSettings postgres(ClusterSettings cluster) {
        return postgres(local, cluster);
    }

    /// The same with a local configuration that isn't in force yet.
    PostgresSettings postgres(LocalConfiguration own, ClusterSettings cluster) {
        List<String> unusable = new ArrayList<>();
        ConfigDocument dynamic = own.usable(cluster.document(), unusable);
        tell(unusable);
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

    /// Once for as long as they stay the same.
    private void tell(List<String> unusable) {
        if (!unusable.equals(lastUnusable)) {
            lastUnusable = List.copyOf(unusable);
            unusable.forEach(problem ->
                    LOG.log(System.Logger.Level.WARNING, "Dynamic configuration: {0}", problem));
        }
    }

    /// The same for a running server: null keeps what is in force, where the new configuration
    /// won't do.
    @Nullable PostgresSettings effective(ClusterSettings cluster) {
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
            String problem = String.valueOf(e.getMessage());
            if (!problem.equals(lastProblem)) {
                lastProblem = problem;
                LOG.log(
                        System.Logger.Level.ERROR,
                        "The configuration stays as it was: {0}",
                        problem);
            }
            return null;
        }
    }

    MemberSettings member(PostgresSettings postgres, RestSettings rest) {
        LocalConfiguration own = local;
        MemberSettings member =
                new MemberSettings(
                        own.name(),
                        rest.apiUrl(),
                        postgres.connUrl(),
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
