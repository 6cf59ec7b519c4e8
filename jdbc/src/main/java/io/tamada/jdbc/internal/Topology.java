package io.tamada.jdbc.internal;

import io.tamada.jdbc.internal.StatusPollResult.Failure;
import io.tamada.jdbc.internal.StatusPollResult.Report;
import io.tamada.jdbc.internal.StatusPollResult.Role;
import java.io.IOException;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The known state of one cluster, and the decisions that follow from it: which member is the
/// primary, which servers to try, and which are former primaries. It has no side effects, takes the
/// monotonic time as an argument, and is not thread-safe.
final class Topology {

    /// The age after which a report is ignored. It is less than the shortest lease, so a primary
    /// that stops responding is noticed before another member can be promoted.
    static final long MAX_REPORT_AGE = Duration.ofSeconds(2).toNanos();

    /// The member that was last confirmed as the primary.
    ///
    /// @param started the start time of its server; null if unknown
    /// @param since when it was first confirmed
    record Primary(MemberId member, long timeline, @Nullable String started, long since) {}

    private final Set<Endpoint> seeds;
    private final List<Address> fallbackHosts;
    private final ClusterIdentity identity;
    private final TrustedHosts trusted;
    private final Sites sites = new Sites();
    private final Map<MemberId, Member> members = new LinkedHashMap<>();

    /// The last result of each endpoint. A rejected report is stored as a failure.
    private final Map<Endpoint, StatusPollResult> answers = new HashMap<>();

    /// The endpoints at which another cluster responds.
    private final Set<Endpoint> foreign = new HashSet<>();

    // The responses that have arrived before the cluster's identity was decided.
    private final Map<Endpoint, StatusPollResult> earlyAnswers = new LinkedHashMap<>();
    private final Map<Endpoint, List<Member>> earlyLists = new LinkedHashMap<>();

    /// The endpoints that have been asked for the members, or have failed.
    private final Set<Endpoint> listedOrFailed = new HashSet<>();

    private @Nullable Primary primary;

    /// The leader according to a DCS watch. It does not expire, because a watch reports changes.
    private @Nullable Report watched;

    /// Starts with only the configured addresses.
    ///
    /// @param systemId as for [ClusterIdentity]
    Topology(Set<Endpoint> seeds, List<Address> fallbackHosts, @Nullable String systemId) {
        this.seeds = seeds;
        this.fallbackHosts = fallbackHosts;
        identity = new ClusterIdentity(seeds, systemId);
        trusted = new TrustedHosts(seeds, fallbackHosts);
    }

    // ---- observations

    void answered(Endpoint endpoint, StatusPollResult answer, long now) {
        answers.remove(endpoint);
        foreign.remove(endpoint);
        if (!(answer instanceof Report report)) {
            listedOrFailed.add(endpoint);
            answers.put(endpoint, answer);
        } else if (identity.isDecided()) {
            checkReport(endpoint, report, now);
        }
        if (!identity.isDecided()) {
            earlyAnswers.put(endpoint, answer);
            decideIdentity(true, now);
        }
        updatePrimary(now);
    }

    private void checkReport(Endpoint endpoint, Report report, long now) {
        String before = identity.systemId();
        String rejection = identity.admit(endpoint, report, now);
        forgetIfReplaced(before);
        if (rejection == null) {
            answers.put(endpoint, report);
            if (report.role() == Role.STANDBY_LEADER) {
                sites.follows(report.scope());
            }
        } else {
            listedOrFailed.add(endpoint);
            answers.put(endpoint, new Failure(new IOException(rejection)));
            if (report.data().systemId() != null) {
                foreign.add(endpoint);
            }
        }
    }

    /// Forgets the primary and all reports if the system identifier has changed, because roles and
    /// timelines do not carry over to other data.
    private void forgetIfReplaced(@Nullable String formerId) {
        if (identity.isOther(formerId)) {
            primary = null;
            watched = null;
            answers.clear();
            foreign.clear();
        }
    }

    /// Decides which cluster is meant, if that is possible, and then processes the responses that
    /// have arrived so far.
    ///
    /// @param keepWaiting whether to keep waiting for more responses
    void decideIdentity(boolean keepWaiting, long now) {
        identity.decide(earlyAnswers, keepWaiting);
        if (identity.isDecided()) {
            earlyAnswers.forEach((endpoint, answer) -> answered(endpoint, answer, now));
            earlyLists.forEach((endpoint, list) -> listed(endpoint, list, now));
            earlyAnswers.clear();
            earlyLists.clear();
        }
    }

    void listed(Endpoint endpoint, List<Member> list, long now) {
        if (!identity.isDecided()) {
            earlyLists.put(endpoint, list);
            return;
        }
        listedOrFailed.add(endpoint);
        if (answers.get(endpoint) instanceof Report report) {
            trusted.listed(endpoint, list);
            merge(report.scope(), list, idOf(endpoint, report), now);
        }
    }

    /// Adds the state that a DCS watch has reported.
    ///
    /// @param leader the member that holds the leader key, if it runs as a primary
    void watched(
            String scope,
            @Nullable String systemId,
            List<Member> list,
            @Nullable String leader,
            long timeline,
            long now) {
        String before = identity.systemId();
        identity.watched(scope, systemId, now);
        forgetIfReplaced(before);
        decideIdentity(true, now);
        watched =
                leader == null || identity.isOther(systemId)
                        ? null
                        : new Report(
                                scope,
                                leader,
                                Role.LEADER,
                                timeline,
                                new StatusPollResult.DataIdentity(systemId, List.of()),
                                null,
                                Map.of(),
                                now);
        updatePrimary(now);
        trusted.trust(list);
        merge(scope, list, leader == null ? null : new MemberId(scope, leader), now);
    }

    /// Checks a server after the login, because its address can be reassigned to another server at
    /// any time.
    ///
    /// @throws SQLException if it belongs to another cluster, or is a former primary
    Login identify(Candidate server, ServerFacts facts, long now) throws SQLException {
        Report report = server.member() == null ? null : polledReport(server.member(), now);
        String rejection = identity.admit(facts, report != null);
        decideIdentity(true, now);
        if (rejection != null) {
            throw new SQLException(
                    "The server is not accepted: " + rejection, Failures.CANNOT_CONNECT_NOW);
        }
        if (facts.timeline() != 0 && facts.timeline() < server.minTimeline()) {
            throw new SQLException(
                    "The server is a former primary on timeline %d; the cluster has reached timeline %d"
                            .formatted(facts.timeline(), server.minTimeline()),
                    Failures.CANNOT_CONNECT_NOW);
        }
        if (primary != null) {
            sites.choose();
        }
        return new Login(server, facts, report == null ? null : report.started());
    }

    /// Merges a member list into the known members. Only the primary's list removes members of its
    /// scope, because the list of any other member can be outdated. While there is no primary, the
    /// server of a member whose agent is stopped can be the one that accepts writes.
    private void merge(String scope, List<Member> list, @Nullable MemberId listedBy, long now) {
        Primary current = confirmedPrimary(now);
        boolean complete =
                current != null
                        && listedBy != null
                        && (current.member().equals(listedBy)
                                || !current.member().scope().equals(scope))
                        && list.stream().anyMatch(member -> member.name().equals(listedBy.name()));
        if (complete) {
            members.keySet().removeIf(id -> id.scope().equals(scope));
        }
        for (Member member : list) {
            MemberId id = new MemberId(scope, member.name());
            if (current == null || !members.containsKey(id)) {
                members.put(id, member);
            }
        }
        Set<Endpoint> remaining = endpoints();
        answers.keySet().retainAll(remaining);
        listedOrFailed.retainAll(remaining);
        foreign.retainAll(remaining);
        updatePrimary(now);
    }

    /// Discards the answers, because the members are no longer polled.
    void suspend() {
        answers.clear();
        listedOrFailed.clear();
        foreign.clear();
        earlyAnswers.clear();
        earlyLists.clear();
    }

    private void updatePrimary(long now) {
        leaders(now)
                .forEach((id, report) -> {
                    if (primary != null && primary.member().equals(id)) {
                        primary =
                                new Primary(
                                        id,
                                        report.timeline() == 0
                                                ? primary.timeline()
                                                : report.timeline(),
                                        report.started() == null
                                                ? primary.started()
                                                : report.started(),
                                        primary.since());
                    } else if (primary == null || supersedes(report, primary, now)) {
                        primary = new Primary(id, report.timeline(), report.started(), now);
                    }
                });
        Primary current = confirmedPrimary(now);
        if (current != null) {
            sites.leads(current.member().scope());
        }
    }

    /// The members that claim to be the primary.
    private Map<MemberId, Report> leaders(long now) {
        Set<MemberId> ids = new LinkedHashSet<>();
        answers.forEach((endpoint, answer) -> {
            MemberId id = answer instanceof Report report ? idOf(endpoint, report) : null;
            if (id != null) {
                ids.add(id);
            }
        });
        if (watched != null && watched.name() != null) {
            ids.add(new MemberId(watched.scope(), watched.name()));
        }
        Map<MemberId, Report> leaders = new LinkedHashMap<>();
        for (MemberId id : ids) {
            Report report = reportOf(id, now);
            if (report != null && report.role().isLeader()) {
                leaders.put(id, report);
            }
        }
        return leaders;
    }

    /// Whether a member's claim to be the primary replaces the known primary. The leader key, the
    /// timeline and the time of the request are considered together, because each alone can
    /// mislead: a response can be delayed, a standby can be promoted by hand, and an operator can
    /// restore an earlier timeline.
    private boolean supersedes(Report claim, Primary former, long now) {
        boolean laterTimeline = claim.timeline() > former.timeline();
        boolean holdsKey = claim.role() == Role.LEADER;
        boolean askedLater = claim.askedAt() - former.since() > 0;
        if (!claim.scope().equals(former.member().scope())) {
            return holdsKey
                    && askedLater
                    && confirmedPrimary(now) == null
                    && (isLinked(claim.scope()) || !sites.isChosen());
        }
        Report own = reportOf(former.member(), now);
        return switch (own == null ? Role.OTHER : own.role()) {
            case LEADER -> holdsKey && laterTimeline;
            case UNVERIFIED_LEADER -> holdsKey && (laterTimeline || askedLater);
            case STANDBY_LEADER, STANDBY, SUCCESSOR, OTHER ->
                    laterTimeline || (holdsKey && askedLater);
        };
    }

    private boolean isLinked(String scope) {
        return primary == null || sites.areLinked(primary.member().scope(), scope);
    }

    private @Nullable MemberId idOf(Endpoint endpoint, Report report) {
        return report.name() != null
                ? new MemberId(report.scope(), report.name())
                : members.entrySet().stream()
                        .filter(entry -> endpoint.equals(entry.getValue().api()))
                        .map(Map.Entry::getKey)
                        .filter(id -> id.scope().equals(report.scope()))
                        .findFirst()
                        .orElse(null);
    }

    /// Returns the newest valid report about a member, from its REST API or from the DCS watch.
    private @Nullable Report reportOf(MemberId id, long now) {
        Report polled = polledReport(id, now);
        return watched != null
                        && id.name().equals(watched.name())
                        && (polled == null || polled.askedAt() - watched.askedAt() <= 0)
                ? watched
                : polled;
    }

    /// Returns the newest valid report from a member's REST API. A member can be polled under
    /// several host names.
    private @Nullable Report polledReport(MemberId id, long now) {
        Report newest = null;
        for (Map.Entry<Endpoint, StatusPollResult> entry : answers.entrySet()) {
            if (entry.getValue() instanceof Report report
                    && now - report.askedAt() < MAX_REPORT_AGE
                    && id.equals(idOf(entry.getKey(), report))
                    && (newest == null || report.askedAt() - newest.askedAt() > 0)) {
                newest = report;
            }
        }
        return newest;
    }

    // ---- decisions

    /// The REST APIs to poll.
    Set<Endpoint> endpoints() {
        Set<Endpoint> all = new LinkedHashSet<>(seeds);
        for (Member member : members.values()) {
            if (member.api() != null) {
                all.add(member.api());
            }
        }
        return all;
    }

    /// Returns the primary if it still reports that it is the leader; otherwise null.
    @Nullable Primary confirmedPrimary(long now) {
        Report report = primary == null ? null : reportOf(primary.member(), now);
        return report != null && report.role().isLeader() ? primary : null;
    }

    @Nullable Address addressOf(@Nullable Primary which) {
        Member member = which == null ? null : members.get(which.member());
        return member == null ? null : member.postgres();
    }

    /// Returns an error message if it is unclear which cluster the application means; otherwise
    /// null.
    @Nullable String dispute(long now) {
        List<String> leading =
                sites.isChosen()
                        ? List.of()
                        : leaders(now).keySet().stream()
                                .map(MemberId::scope)
                                .distinct()
                                .sorted()
                                .toList();
        return leading.size() > 1
                ? "each of the clusters "
                        + leading
                        + " has a primary; demote one, or remove it from the URL"
                : identity.dispute();
    }

    /// Returns the servers to try, best first.
    ///
    /// @param turn spreads connections over equally suitable servers
    /// @param keepWaiting whether to offer only confirmed servers while the first responses are
    ///   outstanding
    List<Candidate> candidates(Target target, int turn, boolean keepWaiting, long now) {
        boolean waits = keepWaiting && !listedOrFailed.containsAll(endpoints());
        if (dispute(now) != null || (waits && !sites.isChosen() && hasSeveralScopes())) {
            return List.of();
        }
        List<Candidate> primaries = target.primary() ? primaries(waits, now) : List.of();
        List<Candidate> eligible = new ArrayList<>();
        List<Candidate> unverified = new ArrayList<>();
        boolean unchecked = waits;
        for (Map.Entry<MemberId, Member> entry : members.entrySet()) {
            Member member = entry.getValue();
            if (member.postgres() == null || isExcluded(entry.getKey(), now)) {
                continue;
            }
            Candidate standby = new Candidate(member.postgres(), true, entry.getKey(), 0);
            Report report = reportOf(entry.getKey(), now);
            Boolean serves = report == null ? null : report.servesReads().get(target.maxLag());
            unchecked |= keepWaiting && report != null && serves == null;
            if (Boolean.TRUE.equals(serves)) {
                eligible.add(standby);
            } else if (report == null
                    && !member.noLoadBalance()
                    && target.maxLag() == Target.ANY_LAG) {
                unverified.add(standby);
            }
        }
        boolean hasPrimary = confirmedPrimary(now) != null;
        if (target.kind() == Target.Kind.ANY && hasPrimary) {
            eligible.addAll(0, primaries);
        }
        Collections.rotate(eligible, turn);
        List<List<Candidate>> groups =
                switch (target.kind()) {
                    case PRIMARY -> List.of(primaries);
                    // Offer no standby yet, so that it is not chosen only because its login is
                    // faster.
                    case PREFER_PRIMARY ->
                            (waits || (keepWaiting && hasPrimary))
                                    ? List.of(primaries)
                                    : List.of(primaries, eligible, unverified);
                    case ANY, PREFER_STANDBY, STANDBY ->
                            unchecked
                                    ? List.of(eligible)
                                    : List.of(eligible, unverified, primaries);
                };
        return groups.stream().flatMap(List::stream).distinct().toList();
    }

    private boolean hasSeveralScopes() {
        return answers.values().stream()
                        .filter(Report.class::isInstance)
                        .map(answer -> ((Report) answer).scope())
                        .distinct()
                        .count()
                > 1;
    }

    /// Whether another cluster responds at the member's address, or the member's scope has no known
    /// replication link to that of the primary.
    private boolean isExcluded(MemberId id, long now) {
        Member member = members.get(id);
        return !isLinked(id.scope())
                || (member != null
                        && foreign.contains(member.api())
                        && polledReport(id, now) == null);
    }

    private List<Candidate> primaries(boolean onlyConfirmed, long now) {
        Primary current = confirmedPrimary(now);
        Address address = addressOf(current);
        if (current != null && address != null && !isExcluded(current.member(), now)) {
            return List.of(new Candidate(address, false, current.member(), 0));
        }
        return onlyConfirmed ? List.of() : possiblePrimaries(now);
    }

    /// The last known servers, without the standbys that are not being promoted.
    private List<Candidate> possiblePrimaries(long now) {
        long minTimeline = primary == null ? 0 : primary.timeline();
        Address last = addressOf(primary);
        Map<Address, MemberId> published = new LinkedHashMap<>();
        Set<Address> unsuitable = new HashSet<>();
        members.forEach((id, member) -> {
            Report report = reportOf(id, now);
            if (member.postgres() != null) {
                published.put(member.postgres(), id);
                if (isExcluded(id, now) || (report != null && !report.role().mayBePrimary())) {
                    unsuitable.add(member.postgres());
                }
            }
        });
        return Stream.of(published.keySet(), fallbackHosts, unlistedSeeds(published.keySet()))
                .<Address>flatMap(Collection::stream)
                .distinct()
                .filter(address -> !unsuitable.contains(address))
                .sorted(Comparator.comparing(address -> !address.equals(last)))
                .map(address -> new Candidate(address, false, published.get(address), minTimeline))
                .toList();
    }

    /// Guesses the PostgreSQL addresses of unreachable seeds. A member whose agent is stopped is
    /// not listed. If all other servers use one port, its server is expected on that port too.
    private List<Address> unlistedSeeds(Set<Address> published) {
        List<Integer> ports = published.stream().map(Address::port).distinct().toList();
        return ports.size() != 1
                ? List.of()
                : seeds.stream()
                        .filter(seed ->
                                answers.get(seed) instanceof Failure failure
                                        && Failures.isNetwork(failure.cause()))
                        .map(seed -> new Address(seed.address().host(), ports.get(0)))
                        .toList();
    }

    /// Whether another cluster may have this address now, because its member has no recent report.
    boolean mayBeForeign(Candidate server, long now) {
        return server.member() != null && reportOf(server.member(), now) == null;
    }

    /// The names for which this server's certificate may be valid.
    List<String> trustedHosts(Candidate server) {
        return trusted.of(
                server.address(),
                seeds.stream()
                        .filter(seed ->
                                answers.get(seed) instanceof Report report
                                        && Objects.equals(server.member(), idOf(seed, report)))
                        .map(seed -> seed.address().host())
                        .toList());
    }

    /// Whether a session is known to be on the primary's server. The address and the member name
    /// can disagree, because a running server can get a new one, and another server can take over
    /// the old one. The start time or the timeline then decides.
    boolean isOn(Primary current, Login login) {
        if (identity.isOther(login.facts().systemId())) {
            return false;
        }
        boolean sameMember = current.member().equals(login.server().member());
        boolean sameAddress = login.server().address().equals(addressOf(current));
        if (sameMember == sameAddress) {
            return sameMember;
        }
        if (login.started() != null && current.started() != null) {
            return login.started().equals(current.started());
        }
        return sameAddress || !isOnOtherTimeline(current, login);
    }

    private static boolean isOnOtherTimeline(Primary current, Login login) {
        long timeline = login.facts().timeline();
        return timeline != 0 && current.timeline() != 0 && timeline != current.timeline();
    }

    /// Whether a session's server has been replaced by another confirmed primary. An address that
    /// the cluster does not publish may be an alias of the primary, so it is judged by its
    /// timeline.
    boolean isDeposed(Login login, long now) {
        Primary current = confirmedPrimary(now);
        return current != null
                && !isOn(current, login)
                && (identity.isOther(login.facts().systemId())
                        || (login.server().published() && addressOf(current) != null)
                        || isOnOtherTimeline(current, login));
    }

    /// Whether a standby no longer belongs to the cluster, or reports that it should not get read
    /// traffic.
    boolean refusesReads(Login login, long maxLag, long now) {
        MemberId id = login.server().member();
        Report report = id == null ? null : reportOf(id, now);
        return identity.isOther(login.facts().systemId())
                || (id != null && !isLinked(id.scope()))
                || (report != null && !report.servesReads().getOrDefault(maxLag, true));
    }

    boolean hasMembers() {
        return !members.isEmpty();
    }

    /// The endpoints whose last request failed.
    Map<Endpoint, IOException> failures() {
        Map<Endpoint, IOException> failures = new LinkedHashMap<>();
        for (Endpoint endpoint : endpoints()) {
            if (answers.get(endpoint) instanceof Failure failure) {
                failures.put(endpoint, failure.cause());
            }
        }
        return failures;
    }
}
