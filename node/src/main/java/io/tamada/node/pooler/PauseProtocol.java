package io.tamada.node.pooler;

import io.tamada.dcs.Json;
import io.tamada.ha.model.MemberName;
import io.tamada.ha.model.MemberStatus;
import io.tamada.ha.model.Peer;
import io.tamada.ha.time.Deadline;
import io.tamada.rest.MemberRelay;
import java.time.Duration;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The requests to `POST /pooler` of another member.
record PauseProtocol(MemberRelay relay) {

    /// The response of a member whose transactions are still running.
    private static final int STILL_BUSY = 409;

    /// The response of a member that no longer wants a pause.
    private static final int NOT_WANTED = 410;

    enum PauseConfirmation {
        WANTED,
        NOT_WANTED,
        NONE
    }

    /// Asks a member to pause its PgBouncer. A member that is unreachable or does not support the
    /// request is skipped.
    ///
    /// @return false if transactions are still running
    boolean pause(MemberStatus member, MemberName leader, Duration expected, Deadline by)
            throws InterruptedException {
        Map<String, Object> body =
                Map.of(
                        "action",
                        "pause",
                        "leader",
                        leader.value(),
                        "seconds",
                        expected.toSeconds());
        return !Integer.valueOf(STILL_BUSY).equals(post(member, body, by));
    }

    void resume(MemberStatus member, Deadline by) throws InterruptedException {
        var _ = post(member, Map.of("action", "resume"), by);
    }

    /// Asks the member that requested a pause whether it still wants it.
    PauseConfirmation confirm(@Nullable MemberStatus leader, Deadline by)
            throws InterruptedException {
        Integer status = leader == null ? null : post(leader, Map.of("action", "confirm"), by);
        return status == null
                ? PauseConfirmation.NONE
                : status == NOT_WANTED ? PauseConfirmation.NOT_WANTED : PauseConfirmation.WANTED;
    }

    private @Nullable Integer post(MemberStatus member, Map<String, Object> body, Deadline by)
            throws InterruptedException {
        String url = member.apiUrl();
        if (url == null) {
            return null;
        }
        Peer peer = new Peer(member.name(), url);
        return relay.forward(peer, "POST", "/pooler", Json.compact(body), by)
                        instanceof MemberRelay.Reply.Answered(int status, _, _)
                ? status
                : null;
    }
}
