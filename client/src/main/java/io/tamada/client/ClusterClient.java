package io.tamada.client;

import io.tamada.client.ClientException.InvalidRequest;
import io.tamada.client.internal.AgentSurvey;
import io.tamada.client.internal.ClusterAccess;
import io.tamada.client.internal.ConfigWait;
import io.tamada.client.internal.GroupView;
import io.tamada.client.internal.HealthCheck;
import io.tamada.client.internal.HttpMemberApi;
import io.tamada.client.internal.LeaderChange;
import io.tamada.client.internal.MemberFacts;
import io.tamada.client.internal.MemberOperations;
import io.tamada.client.internal.PrimaryTracker;
import io.tamada.client.internal.RestReply;
import io.tamada.client.internal.config.ConfigChange;
import io.tamada.client.internal.config.ConfigEdit;
import io.tamada.client.internal.config.ConfigPast;
import io.tamada.client.internal.config.ConfigReview;
import io.tamada.client.internal.journal.ClusterJournal;
import io.tamada.client.internal.upgrade.MajorUpgrade;
import io.tamada.configuration.ConfigurationReader;
import io.tamada.dcs.health.ClusterHealth;
import io.tamada.dcs.health.MemberReport;
import io.tamada.ha.dcs.StoreServers;
import io.tamada.ha.dcs.Subscription;
import io.tamada.ha.model.ConfigDocument;
import io.tamada.ha.model.MemberStatus;
import io.tamada.ha.model.TimelineHistory;
import io.tamada.ha.model.Versioned;
import io.tamada.ha.model.internal.Errors;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Predicate;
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
/// reason. Every call throws [ClientException.Unavailable] if the DCS cannot be read. [#prepare()]
/// has the same operations in two steps, with more options, and the rare ones.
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
        return ClientBuilder.reading(
                providers -> new ConfigurationReader(file, Map.of(), providers));
    }

    /// Returns a builder for nested maps with the same keys as the YAML file.
    public static ClientBuilder fromConfig(Map<String, ?> settings) {
        return ClientBuilder.reading(
                providers -> ConfigurationReader.of(() -> settings, Map.of(), providers));
    }

    /// Returns a builder for a configuration that a [ConfigurationReader] has read, for example
    /// with environment variables.
    public static ClientBuilder fromDocument(ConfigDocument configuration) {
        return new ClientBuilder(_ -> configuration);
    }

    /// Returns the cluster name.
    public String scope() {
        return access.dcs().name();
    }

    /// Returns whether the configuration is that of a Citus cluster.
    public boolean isCitus() {
        return access.dcs().isCitus();
    }

    /// Returns the selected Citus group; null for all groups, and without Citus.
    public @Nullable Integer group() {
        return access.dcs().group();
    }

    /// Reads everything that the DCS has about the cluster, or about one Citus group.
    public ClusterSnapshot snapshot() {
        return new ClusterSnapshot(access.dcs().read());
    }

    /// Reads each selected Citus group; a single snapshot without Citus.
    public List<ClusterSnapshot> snapshots() {
        return access.dcs().readAll().stream().map(ClusterSnapshot::new).toList();
    }

    /// Like [#snapshots()], but asks the agents if the DCS is unavailable. It finds them by the
    /// addresses in a member's configuration.
    ///
    /// @throws ClientException.Unavailable if no agent responds either
    public List<ClusterSnapshot> survey() {
        try {
            return snapshots();
        } catch (ClientException.Unavailable outage) {
            GroupView reported = new AgentSurvey(access.dcs(), api).view();
            if (reported == null) {
                throw outage;
            }
            return List.of(new ClusterSnapshot(reported, outage));
        }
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

    /// Like [#health()], for a snapshot that was just taken.
    public ClusterHealth health(ClusterSnapshot seen) {
        return access.health(seen.group);
    }

    /// Runs the checks of `tamadactl doctor` on a snapshot that was just taken.
    ///
    /// @throws ClientException.InvalidRequest if the cluster does not exist
    public Diagnosis diagnose(ClusterSnapshot seen) {
        return new Diagnosis(
                seen.outage()
                        .map(outage -> HealthCheck.withoutDcs(access, seen.group, outage))
                        .orElseGet(() -> HealthCheck.run(access, seen.group)));
    }

    /// Reads the decision journals of some members of a snapshot, as `tamadactl why` does. The
    /// progress listener gets a warning for each journal that is not available.
    public Explanation explain(ClusterSnapshot seen, List<MemberStatus> members) {
        return new Explanation(ClusterJournal.read(access, seen.group, List.copyOf(members)));
    }

    /// Asks members for their status, which is more recent than that in the DCS.
    ///
    /// @return the reports in the order of the members
    public List<MemberReport> reports(List<MemberStatus> members) {
        return MemberFacts.concurrently(members, m -> access.api().get(m, "patroni").report());
    }

    /// Asks a member for its versions.
    ///
    /// @throws ClientException with the reason if it does not report them
    public MemberVersions versions(MemberStatus member) {
        RestReply reply = access.api().get(member, null);
        MemberReport report = reply.report();
        Object patroni = ConfigDocument.of(report.document()).at("patroni", "version");
        if (patroni == null) {
            throw new ClientException(reply.details());
        }
        return new MemberVersions(patroni.toString(), report);
    }

    /// Asks a Tamada member for the process ID of its agent, for a drill that signals it.
    ///
    /// @throws ClientException with the reason if it does not report one
    public long agentPid(MemberStatus member) {
        RestReply reply = access.api().get(member, "live");
        if (reply.statusOrZero() == 200
                && reply.report().document().get("pid") instanceof Number pid) {
            return pid.longValue();
        }
        throw new ClientException(reply.details());
    }

    /// Returns the voters of an embedded DCS.
    ///
    /// @throws ClientException if the DCS is external
    public List<StoreServers.Server> storeServers() {
        return access.dcs().storeServers();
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

    /// Runs the action whenever the DCS may have changed, until the subscription or this client is
    /// closed. The action must not block: it is for waking a thread that takes its own snapshots.
    public Subscription onChange(Runnable action) {
        return access.dcs().watch(_ -> action.run());
    }

    /// Returns the operations in their two-step form.
    public Operations prepare() {
        return new Operations(access);
    }

    /// Performs a switchover, which loses no commits. Waits for the result unless it is scheduled.
    public OperationResult switchover(SwitchoverRequest request) {
        return checked(() -> prepare().switchover(snapshot(), request).run());
    }

    /// Checks the preconditions of [#switchover] without changing anything.
    public SwitchoverCheck checkSwitchover(SwitchoverRequest request) {
        try {
            return new LeaderChange(access, access.dcs().read()).check(request);
        } catch (InvalidRequest e) {
            return new SwitchoverCheck(
                    List.of(Verdict.problem("cluster", Errors.text(e), "")), null, Duration.ZERO);
        }
    }

    /// Cancels a scheduled switchover.
    public OperationResult cancelSwitchover() {
        return checked(() -> prepare().cancelSwitchover().run());
    }

    /// Promotes a member, with or without a leader. Commits that it has not received are lost.
    public OperationResult failover(String candidate) {
        return checked(() -> prepare().failover(snapshot(), candidate).run());
    }

    /// Disables automatic failover, and waits until the members have applied the change.
    public OperationResult pause() {
        return checked(() -> prepare().pause().run());
    }

    /// Enables automatic failover again, and waits until the members have applied the change. It is
    /// refused if no leader responds, because a primary may be running without its agent;
    /// [Operations#resume] lets you accept that risk.
    public OperationResult resume() {
        Runnable refusal =
                () -> {
                    throw new InvalidRequest(
                            "The cluster stays paused, because no leader responds. Stop any former primary, then use prepare().resume");
                };
        return checked(() -> prepare().resume(refusal).run());
    }

    /// Returns the dynamic configuration.
    public ConfigDocument config() {
        Versioned<ConfigDocument> stored = access.dcs().read().view().config();
        return stored == null ? ConfigDocument.EMPTY : stored.value();
    }

    /// Merges nested maps into the dynamic configuration; null deletes a key. A top-level key may
    /// be a [dotted path][ConfigDocument#with], such as `postgresql.parameters.work_mem`.
    public OperationResult editConfig(Map<String, ? extends @Nullable Object> patch) {
        return editConfig(config -> ConfigChange.patched(config, patch));
    }

    /// Replaces the dynamic configuration with the result of the function. The change is refused if
    /// it adds a problem that [#checkConfig] reports, such as a misspelled setting or a value that
    /// a member's PostgreSQL rejects, or if the configuration was modified concurrently. So is an
    /// empty result, and a change that a member does not try because it rejects this client's
    /// credentials. Other unknown keys are stored.
    public OperationResult editConfig(UnaryOperator<ConfigDocument> change) {
        return checked(() -> new ConfigEdit(access.dcs()).apply(access, change, false));
    }

    /// Like [#editConfig(UnaryOperator)], but refuses only an empty result and invalid values of
    /// the cluster's own settings, such as `ttl`. The members still keep out what they cannot run
    /// with.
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

    /// Waits until the chosen members have applied the dynamic configuration and their last reload,
    /// and [#snapshot()] shows their pending restarts. Restarts wait by themselves.
    ///
    /// A member whose server is down is not waited for. The progress listener gets a warning for
    /// what a member has rejected. The outcome is [Outcome#UNKNOWN] if a member is unreachable, or
    /// has not confirmed it within twice `loop_wait` and 30 seconds.
    public OperationResult awaitConfig(Predicate<MemberStatus> chosen) {
        return ConfigWait.await(access, access.dcs().readAll(), chosen, _ -> true).result();
    }

    /// Returns the last versions of the dynamic configuration, newest first.
    ///
    /// @throws ClientException if no member keeps a history
    public List<ConfigRevision> configHistory() {
        return new ConfigPast(access).history();
    }

    /// Returns what the dynamic configuration was before its last changes, with the pause of
    /// `current`.
    ///
    /// @param steps the number of changes, at least 1
    /// @throws ClientException.InvalidRequest if no member remembers it, or if it would promote or
    ///   demote the cluster
    public ConfigDocument previousConfig(ConfigDocument current, int steps) {
        return new ConfigPast(access).previous(current, steps);
    }

    /// Restores the dynamic configuration as it was before the last changes. A pause is left as it
    /// is. This is itself a change, which can be undone.
    ///
    /// @param steps the number of changes to undo, at least 1
    public OperationResult undoConfig(int steps) {
        return forceConfig(current -> previousConfig(current, steps));
    }

    /// Reloads the configuration file of a member.
    public OperationResult reload(String member) {
        return checked(() -> prepare().reload(access.member(member)).run());
    }

    /// Restarts a member's PostgreSQL, and waits for it unless it is scheduled.
    public OperationResult restart(String member, RestartOptions options) {
        return checked(() -> {
            ClusterSnapshot seen = snapshot();
            MemberStatus chosen = access.member(seen.group, member);
            return prepare()
                    .restart(List.of(seen), chosen::equals, RestartRequest.of(options))
                    .run();
        });
    }

    /// Cancels a member's scheduled restart.
    public OperationResult cancelRestart(String member) {
        return checked(() -> prepare().cancelRestart(access.member(member)).run());
    }

    /// Restarts the members one at a time, with at most one switchover. Stops at the first member
    /// that fails to recover; a new call continues with the remaining members.
    public OperationResult rollingRestart(RollingRestartOptions options) {
        return checked(() -> prepare().rollingRestart(options).run());
    }

    /// Returns the steps that [#rollingRestart] would take now.
    ///
    /// @throws ClientException with the reason if the rolling restart would be refused
    public List<RestartStep> planRollingRestart(RollingRestartOptions options) {
        return prepare().rollingRestart(options).plan();
    }

    /// Deletes a standby's data and clones it again.
    ///
    /// @param wait whether to wait until the standby runs again
    public OperationResult reinitialize(String member, boolean wait) {
        return checked(() -> {
            Operation<?> clone =
                    prepare().reinitialize(List.of(access.member(member)), ReinitRequest.DEFAULT);
            return wait ? clone.run() : clone.start();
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
        return checked(() -> prepare().demoteCluster(source).run());
    }

    /// Promotes a standby cluster, and waits up to 15 minutes for its primary. Demote or stop the
    /// source cluster first; otherwise both accept writes (split-brain).
    public OperationResult promoteCluster() {
        return checked(() -> prepare().promoteCluster().run());
    }

    /// Checks on every member whether a major upgrade is possible. Changes nothing.
    public UpgradePlan checkUpgrade(UpgradeOptions options) {
        return prepare().upgrade(options).plan().plan();
    }

    /// Upgrades PostgreSQL to another major version, and waits for the agents. They go on if this
    /// call ends.
    ///
    /// The outcome is [Outcome#REFUSED] if the check finds a problem or the agents have rolled
    /// back.
    public OperationResult upgrade(UpgradeOptions options) {
        return checked(
                () -> awaitUpgrade(options).orElseGet(() -> prepare().upgrade(options).run()));
    }

    /// Waits for an upgrade to these programs that an earlier call has started.
    ///
    /// @return empty if none is in progress
    public Optional<OperationResult> awaitUpgrade(UpgradeOptions options) {
        return new MajorUpgrade(access).rejoin(options);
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
