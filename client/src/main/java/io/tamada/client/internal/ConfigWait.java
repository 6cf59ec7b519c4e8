package io.tamada.client.internal;

import io.tamada.client.Changed;
import io.tamada.client.OperationResult;
import io.tamada.client.Reason;
import io.tamada.ha.model.MemberStatus;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.function.Predicate;

/// Waits until members have applied the configuration, for an operation that depends on their
/// pending restarts.
///
/// Getting a confirmation from a Patroni member takes up to two HA cycles. So it is required only
/// for a member that the operation would skip. A member that is restarted anyway is waited for only
/// if it shows that it has not applied the configuration yet.
public final class ConfigWait {

    private static final Duration POLL = Duration.ofMillis(500);

    /// The timeout is two HA cycles plus this time, in which a busy host can try the configuration.
    private static final Duration SLACK = Duration.ofSeconds(30);

    private record Group(GroupView seen, List<ConfigProgress> members) {}

    private final ClusterAccess access;
    private final List<Group> groups = new ArrayList<>();
    private final long begun;

    private ConfigWait(ClusterAccess access) {
        this.access = access;
        begun = access.time().nanos();
    }

    /// Waits for the chosen members of all groups at once.
    public static ConfigWait await(
            ClusterAccess access,
            List<GroupView> seen,
            Predicate<MemberStatus> chosen,
            Predicate<MemberStatus> needsConfirmation) {
        ConfigWait wait = new ConfigWait(access);
        for (GroupView group : seen) {
            List<ConfigProgress> members =
                    group.members().stream()
                            .filter(chosen)
                            .map(m -> new ConfigProgress(access, m, needsConfirmation.test(m)))
                            .toList();
            wait.groups.add(new Group(group, members));
        }
        Duration loopWait =
                seen.stream()
                        .map(group -> group.settings().timings().loopWait())
                        .max(Comparator.naturalOrder())
                        .orElse(Duration.ZERO);
        boolean _ =
                access.await(
                        "Waiting until the members have applied the configuration",
                        loopWait.multipliedBy(2).plus(SLACK),
                        POLL,
                        wait::poll);
        return wait;
    }

    private boolean poll() {
        boolean ended = true;
        for (Group group : groups) {
            List<ConfigProgress> open =
                    group.members().stream().filter(m -> !m.hasEnded()).toList();
            if (!open.isEmpty()) {
                Duration waited = Duration.ofNanos(access.time().nanos() - begun);
                List<ConfigProgress.ConfigPoll> answers =
                        MemberApi.concurrently(open, ConfigProgress::poll);
                GroupView now = access.dcs().read(group.seen().group());
                for (int i = 0; i < open.size(); i++) {
                    open.get(i).update(answers.get(i), now, waited);
                }
                ended &= open.stream().allMatch(ConfigProgress::hasEnded);
            }
        }
        return ended;
    }

    /// Returns the keys of the chosen members after the wait, by group.
    public List<List<MemberStatus>> members() {
        return groups.stream()
                .map(group -> group.members().stream().map(ConfigProgress::member).toList())
                .toList();
    }

    /// Returns success, or an unknown outcome that names the members that have not confirmed the
    /// configuration.
    public OperationResult result() {
        List<String> doubts =
                groups.stream()
                        .flatMap(group -> group.members().stream())
                        .map(ConfigProgress::doubt)
                        .filter(Objects::nonNull)
                        .toList();
        return doubts.isEmpty()
                ? Results.unchanged("")
                : Results.unknown(Reason.NOT_READY, Changed.NO, String.join("; ", doubts));
    }

    /// Warns of the members that have not confirmed the configuration, for an operation that
    /// continues anyway.
    public void warn() {
        OperationResult result = result();
        if (!result.isSuccess()) {
            access.progress().warning(result.message());
        }
    }
}
