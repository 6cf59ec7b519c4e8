package io.tamada.rest.endpoint;

import io.tamada.ha.HaNode;
import io.tamada.ha.model.MemberStatus;
import io.tamada.ha.model.Peer;
import io.tamada.ha.port.PlatformThreads;
import io.tamada.ha.time.Deadline;
import io.tamada.rest.MemberRelay;
import io.tamada.rest.MemberRelay.Reply;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Future;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Sends requests to several members at once.
record AllMembers(HaNode node) {

    interface Call<T> {
        T to(MemberStatus member) throws InterruptedException;
    }

    /// Returns the results in the order of the members.
    ///
    /// @param call must have a timeout
    /// @param cancelled the result of a call that did not complete
    <T> List<T> ask(
            Collection<MemberStatus> members, Call<T> call, Function<MemberStatus, T> cancelled) {
        Map<MemberStatus, Future<T>> replies = new LinkedHashMap<>();
        try (ExecutorService calls = PlatformThreads.pool("rest-survey")) {
            members.forEach(member -> replies.put(member, calls.submit(() -> call.to(member))));
        }
        List<T> results = new ArrayList<>();
        replies.forEach((member, reply) ->
                results.add(
                        reply.state() == Future.State.SUCCESS
                                ? reply.resultNow()
                                : cancelled.apply(member)));
        return results;
    }

    boolean isSelf(MemberStatus member) {
        return member.name().equals(node.status().member().name());
    }

    Reply send(
            MemberStatus member,
            String method,
            String path,
            @Nullable String body,
            Duration timeout)
            throws InterruptedException {
        String url = member.apiUrl();
        if (url == null) {
            return new Reply.NoMemberResponse("it has not published an address");
        }
        return node.peers() instanceof MemberRelay relay
                ? relay.forward(
                        new Peer(member.name(), url),
                        method,
                        path,
                        body,
                        Deadline.after(node.time(), timeout))
                : new Reply.NoMemberResponse("this member cannot query others");
    }
}
