package io.tamada.ha.runtime;

import io.tamada.ha.model.ClusterView;
import io.tamada.ha.model.MemberName;
import io.tamada.ha.model.MemberStatus;
import io.tamada.ha.model.Peer;
import io.tamada.ha.policy.TaskView;
import io.tamada.ha.policy.questions.election.Candidates;
import io.tamada.ha.port.PostgresTask;
import io.tamada.ha.port.TaskResult;
import java.util.List;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Selects the members that get `POST /wakeup` after a promotion.
///
/// A Patroni member that has lost an election pauses for two seconds, and commits may wait for it.
/// Patroni 5 ends the pause on request. Tamada members watch the DCS and need no request.
final class PatroniWakeup {

    private static final Pattern SUPPORTED = Pattern.compile("([5-9]|\\d{2,})\\..*");

    private PatroniWakeup() {}

    static List<Peer> after(TaskView.Ended ended, ClusterView view, MemberName me) {
        if (!(ended.task() instanceof PostgresTask.Promote
                && ended.result() instanceof TaskResult.Succeeded)) {
            return List.of();
        }
        return Candidates.members(me, view).values().stream()
                .filter(peer -> runsPatroni5(view.member(peer.name())))
                .toList();
    }

    private static boolean runsPatroni5(@Nullable MemberStatus member) {
        return member != null && SUPPORTED.matcher(String.valueOf(member.version())).matches();
    }
}
