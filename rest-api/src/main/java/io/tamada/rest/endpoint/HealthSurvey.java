package io.tamada.rest.endpoint;

import io.tamada.dcs.health.ClusterHealth;
import io.tamada.dcs.health.MemberReport;
import io.tamada.ha.HaNode;
import io.tamada.ha.HaStatus;
import io.tamada.ha.dcs.StoreServers;
import io.tamada.ha.model.ClusterSettings;
import io.tamada.ha.model.ClusterView;
import io.tamada.ha.model.MemberName;
import io.tamada.ha.model.MemberStatus;
import io.tamada.ha.port.PlatformThreads;
import io.tamada.ha.time.Deadline;
import io.tamada.operations.health.Claim;
import io.tamada.operations.health.FailoverTime;
import io.tamada.operations.health.HealthFacts;
import io.tamada.operations.protocol.JsonBinding.Inline;
import io.tamada.rest.MemberRelay;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Asks the other members for their status and evaluates the cluster's health. It runs only on
/// request, and concurrent requests share one result.
final class HealthSurvey {

    private static final Duration PEER_TIMEOUT = Duration.ofSeconds(1);

    /// The timeout for a current position. Members wait for each other equally long in an election.
    private static final Duration PROBE_TIMEOUT = Duration.ofSeconds(2);

    private static final long VALID_NANOS = Duration.ofMillis(500).toNanos();

    /// How long [#recent] waits. This is enough for members that respond at once.
    private static final Duration BRIEF_WAIT = Duration.ofMillis(250);

    /// How long [#recent] may reuse the previous result. This is longer than the usual intervals of
    /// metrics scrapes.
    private static final long USABLE_NANOS = Duration.ofMinutes(2).toNanos();

    private record Result(
            HealthFacts facts,
            StoreServers.@Nullable Listing voters,
            ClusterHealth health,
            long atNanos) {}

    /// The response to `GET /verdict`.
    record Document(Inline verdict, @Nullable Long failoverSeconds, List<Evidence> evidence) {}

    record Evidence(String answer, String claim, String observation) {

        static Evidence of(Claim claim) {
            String answer = claim.holds() == null ? "unknown" : claim.isProven() ? "yes" : "no";
            return new Evidence(answer, claim.id(), claim.observation());
        }
    }

    private final HaNode node;
    private final AllMembers all;
    private final Executor threads = PlatformThreads.pool("rest-survey");
    private final Function<HaStatus, MemberReport> own;
    private @Nullable CompletableFuture<Result> newest;
    private boolean newestHasView;
    private volatile @Nullable Result last;

    /// @param own gives the report of this member
    HealthSurvey(HaNode node, Function<HaStatus, MemberReport> own) {
        this.node = node;
        this.all = new AllMembers(node);
        this.own = own;
    }

    /// Returns the verdict with its evidence. Waits for at most three rounds of requests.
    Document document() throws InterruptedException {
        Result result;
        try {
            result = survey().get();
        } catch (ExecutionException e) {
            throw new IllegalStateException(e);
        }
        HealthFacts facts = result.facts();
        ClusterHealth health = result.health();
        return new Document(
                new Inline(health.document(node.time().wall())),
                FailoverTime.of(facts, health.failover()).map(Duration::toSeconds).orElse(null),
                Claim.all(facts, health, result.voters()).stream().map(Evidence::of).toList());
    }

    /// Does not wait for an unreachable member, but returns the previous verdict while the survey
    /// goes on; null if there is no recent one.
    @Nullable ClusterHealth recent() throws InterruptedException {
        try {
            return survey().get(BRIEF_WAIT.toNanos(), TimeUnit.NANOSECONDS).health();
        } catch (ExecutionException | TimeoutException e) {
            Result known = last;
            return known != null && age(known) < USABLE_NANOS ? known.health() : null;
        }
    }

    /// Returns the running or latest survey, or starts a new one. A result from before the first
    /// read of the DCS is not reused after that read.
    private synchronized CompletableFuture<Result> survey() {
        boolean hasView = node.status().view() != null;
        if (newest == null
                || hasView != newestHasView
                || newest.isCompletedExceptionally()
                || (newest.isDone() && age(newest.resultNow()) >= VALID_NANOS)) {
            last = hasView == newestHasView ? last : null;
            newestHasView = hasView;
            newest = CompletableFuture.supplyAsync(this::evaluate, threads);
        }
        return newest;
    }

    private Result evaluate() {
        HealthFacts facts = facts(node.status());
        StoreServers.Listing voters = facts.dcsReachable() ? voters() : null;
        ClusterHealth health = ClusterHealth.of(facts, voters);
        Result result = new Result(facts, voters, health, node.time().nanos());
        last = result;
        return result;
    }

    StoreServers.@Nullable Listing voters() {
        StoreServers servers = node.store().servers().orElse(null);
        try {
            return servers == null ? null : servers.list(Deadline.after(node.time(), PEER_TIMEOUT));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return new StoreServers.Listing.Unknown("the request was cancelled");
        }
    }

    private long age(Result result) {
        return node.time().nanos() - result.atNanos();
    }

    private HealthFacts facts(HaStatus status) {
        MemberStatus self = MemberStatus.builder(status.member().name()).build();
        return HealthFacts.collect(
                status.scope(),
                Objects.requireNonNullElse(
                        status.view(), ClusterView.builder().member(self).build()),
                status.settings(),
                status.storeReachable() && status.isViewFreshAt(node.time().nanos()),
                (members, path) -> ask(members, path, PEER_TIMEOUT));
    }

    /// Asks the selected members for their current WAL positions, which a plan needs.
    HealthFacts fresh(ClusterView view, ClusterSettings settings, Predicate<MemberName> asked) {
        HaStatus status = node.status();
        return HealthFacts.fresh(
                status.scope(),
                view,
                settings,
                status.storeReachable(),
                asked,
                (members, path) -> ask(members, path, PROBE_TIMEOUT));
    }

    private List<MemberReport> ask(List<MemberStatus> members, String path, Duration timeout) {
        return all.ask(
                members,
                member -> ask(member, path, timeout),
                _ -> MemberReport.unreachable("the request was cancelled"));
    }

    private MemberReport ask(MemberStatus member, String path, Duration timeout)
            throws InterruptedException {
        if (all.isSelf(member)) {
            return own.apply(
                    path.equals(HealthFacts.FRESH_STATUS_PATH)
                            ? node.freshStatus(PEER_TIMEOUT)
                            : node.status());
        }
        return switch (all.send(member, "GET", "/" + path, null, timeout)) {
            case MemberRelay.Reply.Answered(_, _, String text) -> MemberReport.parse(text);
            case MemberRelay.Reply.NoMemberResponse(String problem) ->
                    MemberReport.unreachable(problem);
        };
    }
}
