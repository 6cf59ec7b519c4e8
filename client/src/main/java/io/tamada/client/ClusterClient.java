package io.tamada.client;

import io.tamada.client.ClientException.InvalidRequest;
import io.tamada.client.internal.AgentSurvey;
import io.tamada.client.internal.CallTimeout;
import io.tamada.client.internal.ClusterAccess;
import io.tamada.client.internal.ConfigWait;
import io.tamada.client.internal.GroupView;
import io.tamada.client.internal.HealthCheck;
import io.tamada.client.internal.HealthWait;
import io.tamada.client.internal.HttpMemberApi;
import io.tamada.client.internal.LeaderChange;
import io.tamada.client.internal.PrimaryTracker;
import io.tamada.client.internal.RestReply;
import io.tamada.client.internal.Results;
import io.tamada.client.internal.config.ConfigEdit;
import io.tamada.client.internal.config.ConfigHistoryReader;
import io.tamada.client.internal.upgrade.MajorUpgrade;
import io.tamada.configuration.ConfigurationReader;
import io.tamada.dcs.health.ClusterHealth;
import io.tamada.dcs.health.MemberReport;
import io.tamada.ha.dcs.StoreServers;
import io.tamada.ha.dcs.Subscription;
import io.tamada.ha.limits.UnreadConfig;
import io.tamada.ha.model.ClusterView;
import io.tamada.ha.model.ConfigDocument;
import io.tamada.ha.model.MemberStatus;
import io.tamada.ha.model.TimelineHistory;
import io.tamada.ha.model.Versioned;
import io.tamada.ha.model.internal.Errors;
import io.tamada.operations.plan.Candidate;
import io.tamada.operations.plan.internal.Candidates;
import io.tamada.operations.protocol.LiveDocument;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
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
/// Calls are blocking and thread-safe. An invalid request returns [Outcome#REFUSED] with a
/// [Reason]. A request for the state that already holds succeeds with [Reason#ALREADY_DONE]. Every
/// call throws [ClientException.Unavailable] if the DCS cannot be read. [#prepare()] has the same
/// operations in two steps, with more options, and the rare ones.
///
/// If the cluster does not exist, every operation fails with [Reason#NO_SUCH_CLUSTER]. Only the
/// calls that show its state or wait for it treat it as empty: the snapshots, [#state()],
/// [#members()], [#health()], [#awaitHealthy] and the watches.
public final class ClusterClient implements AutoCloseable {

    private final ClusterAccess shared;
    private final HttpMemberApi api;
    private final PrimaryTracker primary;
    private final Set<Subscription> watches;
    private final @Nullable Duration timeout;

    /// @param watches the open watches, which the views of [#withTimeout] share
    ClusterClient(
            ClusterAccess shared,
            HttpMemberApi api,
            PrimaryTracker primary,
            Set<Subscription> watches,
            @Nullable Duration timeout) {
        this.shared = shared;
        this.api = api;
        this.primary = primary;
        this.watches = watches;
        this.timeout = timeout;
        primary.register(this, listener -> new ClusterWatch(shared.dcs(), listener, null));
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
        return new ClientBuilder((_, overrides) -> configuration.patched(overrides));
    }

    /// Returns a view of this client in which no call takes longer than `limit`. It shares the
    /// connections and need not be closed; closing either closes both.
    ///
    /// An operation that runs out of time returns [Reason#TIMED_OUT], and sends nothing more. A
    /// request that a member has already accepted is still carried out. A call without an
    /// [OperationResult] throws [ClientException.Unavailable].
    public ClusterClient withTimeout(Duration limit) {
        return new ClusterClient(shared, api, primary, watches, limit);
    }

    /// Returns the context of a call that begins now.
    private ClusterAccess call() {
        return shared.limited(timeout);
    }

    /// Like [#call()], but first checks that the cluster exists.
    private ClusterAccess callOnCluster() {
        ClusterAccess access = call();
        access.dcs().requireCluster();
        return access;
    }

    /// Checks that the cluster exists, for example before asking the user for input.
    ///
    /// @throws ClientException.InvalidRequest with [Reason#NO_SUCH_CLUSTER] if it does not
    public void requireCluster() {
        call().dcs().requireCluster();
    }

    /// Returns the cluster name.
    public String scope() {
        return shared.dcs().name();
    }

    /// Returns whether the configuration is that of a Citus cluster.
    public boolean isCitus() {
        return shared.dcs().isCitus();
    }

    /// Returns the selected Citus group; null for all groups, and without Citus.
    public @Nullable Integer group() {
        return shared.dcs().group();
    }

    /// Reads everything that the DCS has about the cluster, or about one Citus group.
    public ClusterSnapshot snapshot() {
        return new ClusterSnapshot(call().dcs().read());
    }

    /// Reads each selected Citus group; a single snapshot without Citus.
    public List<ClusterSnapshot> snapshots() {
        return call().dcs().readAll().stream().map(ClusterSnapshot::new).toList();
    }

    /// Like [#snapshots()], but asks the agents if the DCS is unavailable. It finds them by the
    /// addresses in a member's configuration. The client's timeout applies to each of the two
    /// attempts.
    ///
    /// @throws ClientException.Unavailable if no agent responds either
    public List<ClusterSnapshot> survey() {
        try {
            return snapshots();
        } catch (ClientException.Unavailable outage) {
            GroupView reported =
                    new AgentSurvey(shared.dcs(), call().dcs().limit().on(api.among(scope())))
                            .view();
            if (reported == null) {
                throw outage;
            }
            return List.of(new ClusterSnapshot(reported, outage));
        }
    }

    /// Returns the members and whether the cluster is paused.
    public ClusterState state() {
        return ClusterState.of(call().dcs().read());
    }

    /// Returns the members, sorted by name.
    public List<ClusterMember> members() {
        return state().members();
    }

    /// Asks all members, and returns whether the cluster is healthy, why not, and what a failover
    /// would do now. A member that does not respond within two seconds is unreachable.
    public ClusterHealth health() {
        ClusterAccess access = call();
        return access.health(access.dcs().read());
    }

    /// Like [#health()], for a snapshot that was just taken.
    public ClusterHealth health(ClusterSnapshot seen) {
        return call().health(seen.group);
    }

    /// Waits until [#health()] is [ClusterHealth.State#HEALTHY], and keeps waiting during an outage
    /// of the DCS. If `limit` passes first, the reason is [Reason#TIMED_OUT], and the message has
    /// the last verdict.
    public OperationResult awaitHealthy(Duration limit) {
        return HealthWait.await(shared, limit, timeout);
    }

    /// Runs the checks of `tamadactl doctor` on a snapshot that was just taken.
    ///
    /// @throws ClientException.InvalidRequest if the cluster does not exist
    public Diagnosis diagnose(ClusterSnapshot seen) {
        ClusterAccess access = call();
        if (seen.outage().isEmpty() && !seen.exists()) {
            throw access.dcs().noSuchCluster();
        }
        return new Diagnosis(
                seen.outage()
                        .map(outage -> HealthCheck.withoutDcs(access, seen.group, outage))
                        .orElseGet(() -> HealthCheck.run(access, seen.group)));
    }

    /// Reads the decision journals of some members of a snapshot, as `tamadactl why` does. The
    /// progress listener gets a warning for each journal that is not available.
    public Explanation explain(ClusterSnapshot seen, List<MemberStatus> members) {
        return new Explanation(call(), seen.view(), members);
    }

    /// Asks members for their status, which is more recent than that in the DCS.
    ///
    /// @return the reports in the order of the members
    public List<MemberReport> reports(List<MemberStatus> members) {
        return call().reports(members);
    }

    /// Asks a member for its versions.
    ///
    /// @throws ClientException with the reason if it does not report them
    public MemberVersions versions(MemberStatus member) {
        RestReply reply = call().api().get(member, null);
        MemberReport report = reply.report();
        Object patroni = ConfigDocument.of(report.document()).at("patroni", "version");
        if (patroni == null) {
            throw new ClientException(reply.details());
        }
        return new MemberVersions(
                patroni.toString(),
                Optional.ofNullable(report.isTamada() ? report.agentVersion() : null),
                Optional.ofNullable(report.serverRelease()));
    }

    /// Asks a Tamada member for the process ID of its agent, for a failure test that sends it a
    /// signal.
    ///
    /// @throws ClientException with the reason if it does not report one
    public long agentPid(MemberStatus member) {
        RestReply reply = call().api().get(member, "live");
        LiveDocument live = reply.read(LiveDocument.class);
        if (live == null || live.pid() == null) {
            throw new ClientException(reply.details());
        }
        return live.pid();
    }

    /// Returns the voters of an embedded DCS.
    ///
    /// @throws ClientException if the DCS is external
    public List<StoreServers.Server> storeServers() {
        return call().dcs().storeServers();
    }

    /// Returns the timeline switches, oldest first.
    public List<TimelineHistory.Switch> history() {
        TimelineHistory history = callOnCluster().dcs().read().view().history();
        return history == null ? List.of() : history.switches();
    }

    /// Calls the listener with the current state, and again after each change other than of WAL
    /// positions. The listener runs on a dedicated thread until the subscription or this client is
    /// closed.
    public Subscription watch(Consumer<ClusterState> listener) {
        return kept(new ClusterWatch(shared.dcs(), (state, _) -> listener.accept(state), null));
    }

    /// Like [#watch(Consumer)], and also reports when the DCS becomes unreachable and when it is
    /// reachable again.
    public Subscription watch(ClusterListener listener) {
        return kept(
                new ClusterWatch(shared.dcs(), (state, _) -> listener.changed(state), listener));
    }

    private Subscription kept(Subscription watch) {
        watches.add(watch);
        return () -> {
            watches.remove(watch);
            watch.close();
        };
    }

    /// Runs the action whenever the DCS may have changed, until the subscription or this client is
    /// closed. The action must not block: it is for waking a thread that takes its own snapshots.
    public Subscription onChange(Runnable action) {
        return shared.dcs().watch(_ -> action.run());
    }

    /// Returns the operations in their two-step form.
    public Operations prepare() {
        return new Operations(this::call, true);
    }

    /// Performs a switchover, which loses no commits. Waits for the result unless it is scheduled.
    public OperationResult switchover(SwitchoverRequest request) {
        return performOn((prepared, seen) -> prepared.switchover(seen, request));
    }

    /// Checks the preconditions of [#switchover] without changing anything.
    public SwitchoverCheck checkSwitchover(SwitchoverRequest request) {
        try {
            ClusterAccess access = callOnCluster();
            return new LeaderChange(access, access.dcs().read()).check(request);
        } catch (InvalidRequest e) {
            return LeaderChange.impossible(Errors.text(e));
        }
    }

    /// Cancels a scheduled switchover.
    public OperationResult cancelSwitchover() {
        return perform(Operations::cancelSwitchover);
    }

    /// Asks the members, and returns those that could replace the leader, best first, with what a
    /// failover to each would lose.
    public List<Candidate> candidates() {
        ClusterAccess access = callOnCluster();
        return new Candidates(access.survey(access.dcs().read(), _ -> true)).all();
    }

    /// Promotes a member, with or without a leader. Commits that it has not received are lost, so
    /// choose it from [#candidates()].
    public OperationResult failover(String candidate) {
        return performOn((prepared, seen) -> prepared.failover(seen, candidate));
    }

    /// Disables automatic failover, and waits until the members have applied the change.
    public OperationResult pause() {
        return perform(Operations::pause);
    }

    /// Enables automatic failover again, and waits until the members have applied the change. It is
    /// refused if no leader responds, because a primary may be running without its agent;
    /// [Operations#resume] lets you accept that risk.
    public OperationResult resume() {
        Runnable refusal =
                () -> {
                    throw new InvalidRequest(
                            Reason.NO_LEADER,
                            "The cluster stays paused, because no leader responds. Stop any former primary, then use prepare().resume");
                };
        return perform(prepared -> prepared.resume(refusal));
    }

    /// Returns the dynamic configuration.
    ///
    /// @throws ClientException.InvalidRequest if it is too large or not UTF-8
    public ConfigDocument config() {
        return config(callOnCluster());
    }

    private static ConfigDocument config(ClusterAccess access) {
        ClusterView view = access.dcs().read().view();
        if (view.unreadConfig() != null) {
            throw new InvalidRequest(Reason.NOT_READY, UnreadConfig.REFUSAL);
        }
        Versioned<ConfigDocument> stored = view.config();
        return stored == null ? ConfigDocument.EMPTY : stored.value();
    }

    /// Merges nested maps into the dynamic configuration; null deletes a key. A top-level key may
    /// be a [dotted path][ConfigDocument#with], such as `postgresql.parameters.work_mem`. A value
    /// may be a [Duration].
    public OperationResult editConfig(Map<String, ? extends @Nullable Object> patch) {
        return Results.repeatable(editConfig(config -> ConfigEdit.patched(config, patch)));
    }

    /// Replaces the dynamic configuration with the result of the function, which is called once.
    /// Concurrent changes of other settings are kept; a concurrent change of the same setting is a
    /// [Reason#CONFLICT].
    ///
    /// The change is refused if it adds a problem that [#checkConfig] reports, such as a misspelled
    /// setting or a value that a member's PostgreSQL rejects. It is also refused if the result is
    /// empty, or if no member can check it because the members reject this client's credentials.
    /// Other unknown keys are stored. The progress listener gets a warning if the change ends
    /// synchronous replication, or if a member's local configuration overrides it.
    public OperationResult editConfig(UnaryOperator<ConfigDocument> change) {
        return runChecked(access -> new ConfigEdit(access, ConfigTrial.IF_NEEDED).apply(change));
    }

    /// Like [#editConfig(UnaryOperator)], but refuses only an empty result and invalid values of
    /// the cluster's own settings, such as `ttl`. A member still does not apply settings that its
    /// PostgreSQL cannot run with.
    public OperationResult forceConfig(UnaryOperator<ConfigDocument> change) {
        return runChecked(access -> new ConfigEdit(access, ConfigTrial.NONE).apply(change));
    }

    /// Asks every member to try the result of the function, and changes nothing. If the function
    /// changes nothing, the present configuration is checked.
    public ConfigCheck checkConfig(UnaryOperator<ConfigDocument> change) {
        ClusterAccess access = callOnCluster();
        ConfigEdit edit = new ConfigEdit(access, ConfigTrial.ALWAYS);
        return edit.check(edit.plan(config(access), change));
    }

    /// Waits until the chosen members have applied the dynamic configuration and their last reload,
    /// and [#snapshot()] shows their pending restarts. The restart operations include this wait.
    ///
    /// A member whose server is down is not waited for. The progress listener gets a warning for
    /// each setting that a member has rejected. The outcome is [Outcome#UNKNOWN] if a member is
    /// unreachable, or has not confirmed the configuration within twice `loop_wait` plus 30
    /// seconds.
    public OperationResult awaitConfig(Predicate<MemberStatus> chosen) {
        return runChecked(access ->
                ConfigWait.await(access, access.dcs().readAll(), chosen, _ -> true).result());
    }

    /// Returns the last versions of the dynamic configuration, newest first.
    ///
    /// @throws ClientException if no member keeps a history
    public List<ConfigRevision> configHistory() {
        return new ConfigHistoryReader(callOnCluster()).history();
    }

    /// Returns the dynamic configuration as it was before its last changes. The `pause` setting is
    /// taken from `current`.
    ///
    /// @param steps the number of changes, at least 1
    /// @throws ClientException.InvalidRequest if no member remembers it, if it would promote or
    ///   demote the cluster, or if it had a secret that has changed since
    public ConfigDocument previousConfig(ConfigDocument current, int steps) {
        return new ConfigHistoryReader(callOnCluster()).previous(current, steps, null);
    }

    /// Like [#previousConfig(ConfigDocument, int)], but asks for the secrets that have changed
    /// since, because the members do not keep them.
    ///
    /// @param secrets gets the name of a setting with its masked value, and returns the text that
    ///   the mask stands for
    public ConfigDocument previousConfig(
            ConfigDocument current, int steps, UnaryOperator<String> secrets) {
        return new ConfigHistoryReader(callOnCluster()).previous(current, steps, secrets);
    }

    /// Restores the dynamic configuration as it was before the last changes. A pause is left as it
    /// is. This is itself a change, which can be undone. It is refused if it needs a secret that
    /// has changed since.
    ///
    /// @param steps the number of changes to undo, at least 1
    public OperationResult undoConfig(int steps) {
        return runChecked(access -> {
            ConfigHistoryReader history = new ConfigHistoryReader(access);
            return new ConfigEdit(access, ConfigTrial.NONE)
                    .apply(current -> history.previous(current, steps, null));
        });
    }

    /// Reloads the configuration file of a member, and fails if the member cannot apply it. The
    /// outcome is [Outcome#ACCEPTED] if the member does not report a result, as is the case with
    /// Patroni.
    public OperationResult reload(String member) {
        return performOn((prepared, seen) -> prepared.reload(shared.member(seen.group, member)));
    }

    /// Restarts a member's PostgreSQL, and waits for it unless it is scheduled.
    public OperationResult restart(String member, RestartOptions options) {
        return performOn((prepared, seen) -> {
            MemberStatus chosen = shared.member(seen.group, member);
            return prepared.restart(List.of(seen), chosen::equals, RestartRequest.of(options));
        });
    }

    /// Cancels a member's scheduled restart.
    public OperationResult cancelRestart(String member) {
        return performOn(
                (prepared, seen) -> prepared.cancelRestart(shared.member(seen.group, member)));
    }

    /// Restarts the members one at a time, with at most one switchover. Stops at the first member
    /// that fails to recover; a new call continues with the remaining members.
    public OperationResult rollingRestart(RollingRestartOptions options) {
        return perform(prepared -> prepared.rollingRestart(options));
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
        return runChecked(access -> {
            List<MemberStatus> chosen = List.of(access.member(access.dcs().read(), member));
            Operation<?> clone =
                    Operations.within(access).reinitialize(chosen, ReinitRequest.DEFAULT);
            return wait ? clone.sendAndWait() : clone.sendRequest();
        });
    }

    /// Changes the tags that the dynamic configuration has for a member. They override those in its
    /// file. Waits until the member has applied them, unless it is down. It is refused if commits
    /// would block, and for a member that runs Patroni or release 0.7.0.
    ///
    /// @param tags a null value removes the tag
    public OperationResult tag(String member, Map<String, ? extends @Nullable Object> tags) {
        return perform(prepared -> prepared.tag(member, tags));
    }

    /// Takes a member out of elections, synchronous replication and read balancing. If it is the
    /// leader, a switchover comes first. Waits until the change has taken effect, and is refused in
    /// the same cases as [#tag].
    public OperationResult drain(String member) {
        return perform(prepared -> prepared.drain(member));
    }

    /// Waits until a drained member is streaming, and returns it to service with the tags that it
    /// had. If the timeout passes first, the member stays drained.
    public OperationResult undrain(String member, Duration timeout) {
        return perform(prepared -> prepared.undrain(member, timeout));
    }

    /// Removes a member whose agent and PostgreSQL have been stopped: its key, its voter in an
    /// embedded DCS and its replication slots. It may need a new clone if it returns.
    ///
    /// The call waits until the member is known to be down, which takes up to `ttl` unless it was
    /// shut down cleanly, and until neither commits nor failsafe mode depend on it. It can be
    /// repeated at any point. For a member that runs, the reason is [Reason#MEMBER_RUNNING] if it
    /// is safe to stop, and otherwise [Reason#IS_LEADER] or [Reason#MEMBER_NEEDED].
    public OperationResult removeMember(String member) {
        return perform(prepared -> prepared.removeMember(member));
    }

    /// Converts the cluster to a standby cluster that replicates from `source`, and waits up to 15
    /// minutes for the standby leader.
    ///
    /// If the shutdown checkpoint of the old primary was not archived, the outcome is
    /// [Outcome#REFUSED] with [Reason#FAILED], although the cluster was demoted. Do not promote
    /// another cluster from the archive in that case.
    public OperationResult demoteCluster(StandbySource source) {
        return perform(prepared -> prepared.demoteCluster(source));
    }

    /// Promotes a standby cluster, and waits up to 15 minutes for its primary. Demote or stop the
    /// source cluster first; otherwise both accept writes (split-brain).
    public OperationResult promoteCluster() {
        return perform(Operations::promoteCluster);
    }

    /// Checks on every member whether a major upgrade is possible. Changes nothing.
    public UpgradePlan checkUpgrade(UpgradeOptions options) {
        return prepare().upgrade(options).plan().plan();
    }

    /// Upgrades PostgreSQL to another major version, and waits for the agents. They continue the
    /// upgrade even if this call ends.
    ///
    /// The outcome is [Outcome#REFUSED] if the check finds a problem or the agents have rolled
    /// back.
    public OperationResult upgrade(UpgradeOptions options) {
        return runRepeatable(access ->
                new MajorUpgrade(access)
                        .rejoin(options)
                        .orElseGet(() -> Operations.within(access).upgrade(options).sendAndWait()));
    }

    /// Waits for an upgrade that an earlier call has started with the same `binDir`.
    ///
    /// @return empty if none is in progress
    public Optional<OperationResult> awaitUpgrade(UpgradeOptions options) {
        return new MajorUpgrade(callOnCluster()).rejoin(options).map(Results::repeatable);
    }

    /// Returns the state of the current or last major upgrade; empty if there has been none.
    public Optional<UpgradeStatus> upgradeStatus() {
        return new MajorUpgrade(callOnCluster()).status();
    }

    /// Returns to the version before an unfinished major upgrade.
    ///
    /// @param discardWrites true to roll back even after the new primary has started, which
    ///   discards its commits. The upgraded data is kept beside each data directory
    public OperationResult rollBackUpgrade(boolean discardWrites) {
        return runRepeatable(access -> new MajorUpgrade(access).rollBack(discardWrites));
    }

    /// Upgrades the held standby and deletes the old data. There is no rollback afterwards.
    public OperationResult finishUpgrade() {
        return runRepeatable(access -> new MajorUpgrade(access).finish());
    }

    private OperationResult runRepeatable(Function<ClusterAccess, OperationResult> operation) {
        return Results.repeatable(runChecked(operation));
    }

    /// Prepares and runs an operation within one timeout.
    private OperationResult perform(Function<Operations, Operation<?>> preparation) {
        return runChecked(access -> preparation.apply(Operations.within(access)).sendAndWait());
    }

    /// Like [#perform], for an operation that is prepared from a new snapshot.
    private OperationResult performOn(
            BiFunction<Operations, ClusterSnapshot, Operation<?>> preparation) {
        return runChecked(access -> {
            ClusterSnapshot seen = new ClusterSnapshot(access.dcs().read());
            return preparation.apply(Operations.within(access), seen).sendAndWait();
        });
    }

    /// Runs an operation within the timeout, and converts an invalid request or an expired timeout
    /// into a refusal. That is safe because operations throw these exceptions only before their
    /// first change; after it, they return a result.
    private OperationResult runChecked(Function<ClusterAccess, OperationResult> operation) {
        ClusterAccess access = call();
        CallTimeout limit = access.dcs().limit();
        try {
            access.dcs().requireCluster();
            return limit.attributeToTimeout(operation.apply(access));
        } catch (InvalidRequest e) {
            return limit.attributeToTimeout(Results.refused(e));
        } catch (ClientException.Unavailable e) {
            if (!limit.hasPassed()) {
                throw e;
            }
            return Results.refused(Reason.TIMED_OUT, Errors.text(e));
        }
    }

    /// Closes all watches and connections. Its data sources open no more connections.
    @Override
    public void close() {
        watches.forEach(Subscription::close);
        primary.close();
        shared.dcs().close();
        api.close();
    }
}
