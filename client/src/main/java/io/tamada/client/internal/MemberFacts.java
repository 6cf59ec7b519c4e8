package io.tamada.client.internal;

import io.tamada.client.ClientException;
import io.tamada.dcs.health.MemberReport;
import io.tamada.ha.model.MemberStatus;
import io.tamada.ha.port.PlatformThreads;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CancellationException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Future;
import java.util.function.Function;

/// The status that a member reports over its REST API, together with its member key.
///
/// @param report its status, or why there is none
public record MemberFacts(MemberStatus member, MemberReport report) {

    /// Queries all members concurrently; the results are in the same order.
    public static List<MemberFacts> of(List<MemberStatus> members, MemberApi api) {
        return concurrently(members, m -> new MemberFacts(m, api.get(m, "patroni").report()));
    }

    public static <M, T> List<T> concurrently(List<M> members, Function<M, T> request) {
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

    public String name() {
        return member.name().value();
    }

    public boolean hasResponded() {
        return report.problem() == null;
    }

    /// Returns 170002 for `17.2`, and 90624 for `9.6.24`.
    static long versionNumber(String dotted) {
        long[] parts = Arrays.stream(dotted.split("\\.", -1)).mapToLong(Long::parseLong).toArray();
        return parts[0] * 10_000 + (parts.length == 2 ? parts[1] : parts[1] * 100 + parts[2]);
    }
}
