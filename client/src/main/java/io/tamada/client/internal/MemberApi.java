package io.tamada.client.internal;

import io.tamada.client.ClientException;
import io.tamada.ha.model.MemberStatus;
import io.tamada.ha.port.PlatformThreads;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CancellationException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Future;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Requests to the REST API of members.
public interface MemberApi {

    /// Sends a request and waits at most `timeout` for the response.
    ///
    /// @param path replaces the path of the member's API URL; null keeps it
    /// @param body a tree to be sent as JSON; null for none
    RestReply call(
            MemberStatus member,
            String method,
            @Nullable String path,
            @Nullable Object body,
            Duration timeout);

    /// Returns an API that treats a member as unreachable if another agent responds at its address.
    default MemberApi within(ClusterDcs cluster) {
        return this;
    }

    /// Returns an API for addresses at which any member of this cluster may respond.
    default MemberApi among(String scope) {
        return this;
    }

    /// The timeout for requests that return immediately.
    Duration SHORT = Duration.ofSeconds(10);

    default RestReply get(MemberStatus member, @Nullable String path) {
        return call(member, "GET", path, null, SHORT);
    }

    /// Asks all members at once, and once more if none responds in time. The first requests of a
    /// process also load its HTTP client, which can use up a short timeout on a busy host.
    ///
    /// @return the replies in the order of the members
    default List<RestReply> getAll(List<MemberStatus> members, String path, Duration timeout) {
        Function<MemberStatus, RestReply> get = member -> call(member, "GET", path, null, timeout);
        List<RestReply> replies = concurrently(members, get);
        boolean silence =
                replies.stream().noneMatch(RestReply.Answered.class::isInstance)
                        && replies.stream().anyMatch(RestReply.NoResponse.class::isInstance);
        return silence ? concurrently(members, get) : replies;
    }

    /// Makes a request for each member at once, and returns the results in the same order.
    static <M, T> List<T> concurrently(List<M> members, Function<M, T> request) {
        try (ExecutorService all = PlatformThreads.pool("member-call")) {
            List<Future<T>> asked =
                    members.stream().map(m -> all.submit(() -> request.apply(m))).toList();
            List<T> answers = new ArrayList<>();
            for (Future<T> each : asked) {
                answers.add(each.get());
            }
            return answers;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new ClientException.Interrupted();
        } catch (ExecutionException | CancellationException e) {
            throw e.getCause() instanceof ClientException failure
                    ? failure
                    : new IllegalStateException(e);
        }
    }
}
