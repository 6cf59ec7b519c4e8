package io.tamada.client;

import io.tamada.client.internal.ClusterAccess;
import io.tamada.client.internal.ConfigEdit;
import io.tamada.client.internal.HttpMemberApi;
import io.tamada.client.internal.InvalidRequest;
import io.tamada.client.internal.LeaderChange;
import io.tamada.client.internal.MemberOperations;
import io.tamada.client.internal.PauseSwitch;
import io.tamada.client.internal.Reinitialization;
import io.tamada.client.internal.RollingRestart;
import io.tamada.configuration.ConfigurationReader;
import io.tamada.ha.dcs.Subscription;
import io.tamada.ha.model.ConfigDocument;
import io.tamada.ha.model.MemberStatus;
import io.tamada.ha.model.TimelineHistory;
import io.tamada.ha.model.Versioned;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/// The operator actions of `tamadactl` as typed calls, for clusters of Tamada or Patroni members.
///
/// ```java
/// try (ClusterClient cluster = ClusterClient.fromConfig(Path.of("node.yml")).open()) {
///     OperationResult result = cluster.switchover(SwitchoverRequest.to("pg2"));
/// }
/// ```
///
/// Calls block, and may come from several threads. An invalid request gives [Outcome#REFUSED] with
/// the reason. Every call throws [ClientException] when the DCS can't be read.
public final class ClusterClient implements AutoCloseable {

    private final ClusterAccess access;
    private final HttpMemberApi api;
    private final Set<Subscription> watches = ConcurrentHashMap.newKeySet();

    ClusterClient(ClusterAccess access, HttpMemberApi api) {
        this.access = access;
        this.api = api;
    }

    /// From a member's YAML file, or one with only `scope`, the DCS section and `ctl`.
    public static ClientBuilder fromConfig(Path file) {
        return new ClientBuilder(providers -> new ConfigurationReader(file, Map.of(), providers));
    }

    /// From nested maps with the same keys as the file.
    public static ClientBuilder fromConfig(Map<String, ?> settings) {
        return new ClientBuilder(
                providers -> ConfigurationReader.of(() -> settings, Map.of(), providers));
    }

    /// The members, and whether the cluster is paused.
    public ClusterState state() {
        return ClusterState.of(access.dcs().look());
    }

    /// The members, sorted by name.
    public List<ClusterMember> members() {
        return state().members();
    }

    /// The timeline switches, oldest first.
    public List<TimelineHistory.Switch> history() {
        TimelineHistory history = access.dcs().look().view().history();
        return history == null ? List.of() : history.switches();
    }

    /// Calls the listener with the current state and after each change other than WAL positions, on
    /// a thread of its own, until the subscription or this client is closed.
    public Subscription watch(Consumer<ClusterState> listener) {
        Subscription watch = new ClusterWatch(access.dcs(), listener);
        watches.add(watch);
        return () -> {
            watches.remove(watch);
            watch.close();
        };
    }

    /// Moves the leader role without losing a commit, and waits for it unless it is scheduled.
    public OperationResult switchover(SwitchoverRequest request) {
        return checked(() -> leaderChange().switchover(request));
    }

    /// A dry run of [#switchover]. It changes nothing.
    public SwitchoverCheck checkSwitchover(SwitchoverRequest request) {
        try {
            return leaderChange().check(request);
        } catch (InvalidRequest e) {
            return new SwitchoverCheck(
                    List.of(Verdict.problem("cluster", String.valueOf(e.getMessage()), "")),
                    null,
                    Duration.ZERO);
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

    /// Switches automatic failover off, and waits until the members have noticed.
    public OperationResult pause() {
        return checked(() -> new PauseSwitch(access, true).turn(true));
    }

    /// Switches automatic failover on again, and waits until the members have noticed.
    public OperationResult resume() {
        return checked(() -> new PauseSwitch(access, false).turn(true));
    }

    /// The dynamic configuration.
    public ConfigDocument config() {
        Versioned<ConfigDocument> stored = access.dcs().look().view().config();
        return stored == null ? ConfigDocument.EMPTY : stored.value();
    }

    /// Merges nested maps into the dynamic configuration; null deletes a key.
    public OperationResult editConfig(Map<String, ? extends @Nullable Object> patch) {
        return editConfig(config -> config.patched(ConfigDocument.of(patch)));
    }

    /// Replaces the dynamic configuration with the function's result. It is refused if it has a new
    /// invalid value, or somebody else changed it meanwhile.
    public OperationResult editConfig(UnaryOperator<ConfigDocument> change) {
        return checked(() -> new ConfigEdit(access.dcs()).apply(change));
    }

    /// Makes a member read its configuration file again.
    public OperationResult reload(String member) {
        return checked(() ->
                operations()
                        .reload(
                                access.member(member),
                                access.dcs().look().settings().timings().loopWait()));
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

    /// Restarts the members one by one, with at most one switchover. It stops at the first member
    /// that does not come back; calling it again continues.
    public OperationResult rollingRestart(RollingRestartOptions options) {
        return checked(() -> new RollingRestart(access, options).run());
    }

    /// The steps that [#rollingRestart] would take now.
    ///
    /// @throws ClientException when it would be refused, with the reason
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

    private LeaderChange leaderChange() {
        return new LeaderChange(access, access.dcs().look());
    }

    private MemberOperations operations() {
        return new MemberOperations(access);
    }

    private static OperationResult checked(Supplier<OperationResult> operation) {
        try {
            return operation.get();
        } catch (InvalidRequest e) {
            return new OperationResult(Outcome.REFUSED, String.valueOf(e.getMessage()));
        }
    }

    /// Ends all watches and connections.
    @Override
    public void close() {
        watches.forEach(Subscription::close);
        access.dcs().close();
        api.close();
    }
}
