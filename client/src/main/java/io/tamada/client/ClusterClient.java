package io.tamada.client;

import io.tamada.client.internal.ClusterAccess;
import io.tamada.client.internal.ClusterRoleChange;
import io.tamada.client.internal.HttpMemberApi;
import io.tamada.client.internal.InputNames;
import io.tamada.client.internal.InvalidRequest;
import io.tamada.client.internal.LeaderChange;
import io.tamada.client.internal.MemberOperations;
import io.tamada.client.internal.PauseSwitch;
import io.tamada.client.internal.PrimaryTracker;
import io.tamada.client.internal.Reinitialization;
import io.tamada.client.internal.RollingRestart;
import io.tamada.client.internal.config.ConfigChange;
import io.tamada.client.internal.config.ConfigEdit;
import io.tamada.client.internal.config.ConfigPast;
import io.tamada.client.internal.config.ConfigReview;
import io.tamada.client.internal.upgrade.MajorUpgrade;
import io.tamada.configuration.ConfigurationReader;
import io.tamada.dcs.health.ClusterHealth;
import io.tamada.ha.dcs.Subscription;
import io.tamada.ha.model.ConfigDocument;
import io.tamada.ha.model.Errors;
import io.tamada.ha.model.MemberStatus;
import io.tamada.ha.model.TimelineHistory;
import io.tamada.ha.model.Versioned;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/// Provides the operations of `tamadactl` as typed calls, for Tamada and Patroni clusters.
///
/// ```java
/// try (ClusterClient cluster = ClusterClient.fromConfig(Path.of("node.yml")).open()) {
///     OperationResult result = cluster.switchover(SwitchoverRequest.to("pg2"));
/// }
/// ```
///
/// Calls are blocking and thread-safe. An invalid request returns [Outcome#REFUSED] with the
/// reason. Every call throws [ClientException.Unavailable] if the DCS cannot be read.
public final class ClusterClient implements AutoCloseable {

    private final ClusterAccess access;
    private final HttpMemberApi api;
    private final PrimaryTracker primary;
    private final Set<Subscription> watches = ConcurrentHashMap.newKeySet();

    ClusterClient(ClusterAccess access, HttpMemberApi api, PrimaryTracker primary) {
        this.access = access;
        this.api = api;
        this.primary = primary;
        primary.register(this, listener -> new ClusterWatch(access.dcs(), listener));
    }

    /// Returns a builder for a YAML file: a member's configuration, or a file with only `scope`,
    /// the DCS section and `ctl`.
    public static ClientBuilder fromConfig(Path file) {
        return new ClientBuilder(providers -> new ConfigurationReader(file, Map.of(), providers));
    }

    /// Returns a builder for nested maps with the same keys as the YAML file.
    public static ClientBuilder fromConfig(Map<String, ?> settings) {
        return new ClientBuilder(
                providers -> ConfigurationReader.of(() -> settings, Map.of(), providers));
    }

    /// Returns the members and whether the cluster is paused.
    public ClusterState state() {
        return ClusterState.of(access.dcs().read());
    }

    /// Returns the members, sorted by name.
    public List<ClusterMember> members() {
        return state().members();
    }

    /// Asks all members, and returns whether the cluster is healthy, why not, and what a failover
    /// would do now. A member that does not respond within two seconds is unreachable.
    public ClusterHealth health() {
        return access.health(access.dcs().read());
    }

    /// Returns the timeline switches, oldest first.
    public List<TimelineHistory.Switch> history() {
        TimelineHistory history = access.dcs().read().view().history();
        return history == null ? List.of() : history.switches();
    }

    /// Calls the listener with the current state, and again after each change other than of WAL
    /// positions. The listener runs on a dedicated thread until the subscription or this client is
    /// closed.
    public Subscription watch(Consumer<ClusterState> listener) {
        Subscription watch = new ClusterWatch(access.dcs(), (state, _) -> listener.accept(state));
        watches.add(watch);
        return () -> {
            watches.remove(watch);
            watch.close();
        };
    }

    /// Performs a switchover, which loses no commits. Waits for the result unless it is scheduled.
    public OperationResult switchover(SwitchoverRequest request) {
        return checked(() -> leaderChange().switchover(request));
    }

    /// Checks the preconditions of [#switchover] without changing anything.
    public SwitchoverCheck checkSwitchover(SwitchoverRequest request) {
        try {
            return leaderChange().check(request);
        } catch (InvalidRequest e) {
            return new SwitchoverCheck(
                    List.of(Verdict.problem("cluster", Errors.text(e), "")), null, Duration.ZERO);
        }
    }

    /// Cancels a scheduled switchover.
    public OperationResult cancelSwitchover() {
        return checked(() -> leaderChange().cancel());
    }

    /// Promotes a member, with or without a leader. Commits that it has not received are lost.
    public OperationResult failover(String candidate) {
        return checked(() -> leaderChange().failover(candidate));
    }

    /// Disables automatic failover, and waits until the members have applied the change.
    public OperationResult pause() {
        return checked(() -> new PauseSwitch(access, true).apply(true));
    }

    /// Enables automatic failover again, and waits until the members have applied the change.
    public OperationResult resume() {
        return checked(() -> new PauseSwitch(access, false).apply(true));
    }

    /// Returns the dynamic configuration.
    public ConfigDocument config() {
        Versioned<ConfigDocument> stored = access.dcs().read().view().config();
        return stored == null ? ConfigDocument.EMPTY : stored.value();
    }

    /// Merges nested maps into the dynamic configuration; null deletes a key.
    public OperationResult editConfig(Map<String, ? extends @Nullable Object> patch) {
        return editConfig(config -> config.patched(ConfigDocument.of(patch)));
    }

    /// Replaces the dynamic configuration with the result of the function. The change is refused if
    /// it adds a problem that [#checkConfig] reports, such as a misspelled setting or a value that
    /// a member's PostgreSQL rejects, or if the configuration was modified concurrently. Other
    /// unknown keys are stored.
    public OperationResult editConfig(UnaryOperator<ConfigDocument> change) {
        return checked(() -> new ConfigEdit(access.dcs()).apply(access, change, false));
    }

    /// Like [#editConfig(UnaryOperator)], but refuses only invalid values of the cluster's own
    /// settings, such as `ttl`. The members still keep out what they cannot run with.
    public OperationResult forceConfig(UnaryOperator<ConfigDocument> change) {
        return checked(() -> new ConfigEdit(access.dcs()).apply(access, change, true));
    }

    /// Asks every member to try the result of the function, and changes nothing. If the function
    /// changes nothing, the present configuration is checked.
    public ConfigCheck checkConfig(UnaryOperator<ConfigDocument> change) {
        ConfigDocument before = config();
        return new ConfigReview(access, new ConfigChange(before, change.apply(before)))
                .everywhere();
    }

    /// Returns the last versions of the dynamic configuration, newest first.
    ///
    /// @throws ClientException if no member keeps a history
    public List<ConfigRevision> configHistory() {
        return new ConfigPast(access).history();
    }

    /// Restores the dynamic configuration as it was before the last changes. A pause is left as it
    /// is. This is itself a change, which can be undone.
    ///
    /// @param steps the number of changes to undo, at least 1
    public OperationResult undoConfig(int steps) {
        return forceConfig(current -> new ConfigPast(access).previous(current, steps));
    }

    /// Reloads the configuration file of a member.
    public OperationResult reload(String member) {
        return checked(() ->
                operations()
                        .reload(
                                access.member(member),
                                access.dcs().read().settings().timings().loopWait()));
    }

    /// Restarts a member's PostgreSQL, and waits for it unless it is scheduled.
    public OperationResult restart(String member, RestartOptions options) {
        return checked(() ->
                operations().restart(access.member(member), operations().request(options, null)));
    }

    /// Cancels a member's scheduled restart.
    public OperationResult cancelRestart(String member) {
        return checked(() -> operations().cancelRestart(access.member(member)));
    }

    /// Restarts the members one at a time, with at most one switchover. Stops at the first member
    /// that fails to recover; a new call continues with the remaining members.
    public OperationResult rollingRestart(RollingRestartOptions options) {
        return checked(() -> new RollingRestart(access, options).run());
    }

    /// Returns the steps that [#rollingRestart] would take now.
    ///
    /// @throws ClientException with the reason if the rolling restart would be refused
    public List<RestartStep> planRollingRestart(RollingRestartOptions options) {
        return new RollingRestart(access, options).plan();
    }

    /// Deletes a standby's data and clones it again.
    ///
    /// @param wait whether to wait until the standby runs again
    public OperationResult reinitialize(String member, boolean wait) {
        return checked(() -> {
            MemberStatus target = access.member(member);
            Reinitialization reinitialization = new Reinitialization(access);
            OperationResult begun = reinitialization.begin(target, false, false);
            return wait && begun.isSuccess() ? reinitialization.await(List.of(target)) : begun;
        });
    }

    /// Removes a member that [#health()] lists as missing. Its replication slots are dropped, so it
    /// may need a new clone if it returns.
    public OperationResult removeMember(String member) {
        return checked(() -> operations().remove(member));
    }

    /// Converts the cluster to a standby cluster that replicates from `source`, and waits up to 15
    /// minutes for the standby leader.
    ///
    /// If the shutdown checkpoint of the old primary was not archived, the outcome is
    /// [Outcome#REFUSED] although the cluster was demoted. Do not promote another cluster from the
    /// archive in that case.
    public OperationResult demoteCluster(StandbySource source) {
        return checked(() ->
                new ClusterRoleChange(access, ClusterRoleChange.section(source, InputNames.API))
                        .run());
    }

    /// Promotes a standby cluster, and waits up to 15 minutes for its primary. Demote or stop the
    /// source cluster first; otherwise both accept writes (split-brain).
    public OperationResult promoteCluster() {
        return checked(() -> new ClusterRoleChange(access, null).run());
    }

    /// Checks on every member whether a major upgrade is possible. Changes nothing.
    public UpgradePlan checkUpgrade(UpgradeOptions options) {
        return new MajorUpgrade(access).check(options);
    }

    /// Upgrades PostgreSQL to another major version, and waits for the agents. They go on if this
    /// call ends.
    ///
    /// The outcome is [Outcome#REFUSED] if the check finds a problem or the agents have rolled
    /// back.
    public OperationResult upgrade(UpgradeOptions options) {
        MajorUpgrade upgrade = new MajorUpgrade(access);
        return checked(() ->
                upgrade.rejoin(options)
                        .orElseGet(() -> {
                            var _ = upgrade.check(options);
                            return upgrade.start();
                        }));
    }

    /// Returns the state of the current or last major upgrade; empty if there has been none.
    public Optional<UpgradeStatus> upgradeStatus() {
        return new MajorUpgrade(access).status();
    }

    /// Returns to the version before an unfinished major upgrade.
    ///
    /// @param discardWrites true to roll back even after the new primary has started, which
    ///   discards its commits. The upgraded data is kept beside each data directory
    public OperationResult rollBackUpgrade(boolean discardWrites) {
        return checked(() -> new MajorUpgrade(access).rollBack(discardWrites));
    }

    /// Upgrades the held standby and deletes the old data. There is no rollback afterwards.
    public OperationResult finishUpgrade() {
        return checked(() -> new MajorUpgrade(access).finish());
    }

    private LeaderChange leaderChange() {
        return new LeaderChange(access, access.dcs().read());
    }

    private MemberOperations operations() {
        return new MemberOperations(access);
    }

    private static OperationResult checked(Supplier<OperationResult> operation) {
        try {
            return operation.get();
        } catch (InvalidRequest e) {
            return new OperationResult(Outcome.REFUSED, Errors.text(e));
        }
    }

    /// Closes all watches and connections. Its data sources open no more connections.
    @Override
    public void close() {
        watches.forEach(Subscription::close);
        primary.close();
        access.dcs().close();
        api.close();
    }
}
