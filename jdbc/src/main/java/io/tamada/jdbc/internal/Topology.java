package io.tamada.jdbc.internal;

import io.tamada.jdbc.internal.Answer.Failure;
import io.tamada.jdbc.internal.Answer.Report;
import io.tamada.jdbc.internal.Answer.Role;
import java.io.IOException;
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

/// What is known about one cluster, and the decisions that follow from it: which member is the
/// primary, which servers to try, and which have been deposed. It has no side effects, takes the
/// monotonic time as an argument, and is not thread-safe.
final class Topology {

    /// The age after which a report no longer counts. It is less than the shortest lease, so a
    /// primary that stops responding is noticed before another member can be promoted.
    static final long FRESH = Duration.ofSeconds(2).toNanos();

    /// The member that was last confirmed as the primary.
    ///
    /// @param since when it was first confirmed
    record Primary(String name, long timeline, long since) {}

    private final Set<Endpoint> seeds;
    private final List<Address> fallbackHosts;
    private final Map<String, Member> members = new LinkedHashMap<>();
    private final Map<Endpoint, Answer> answers = new HashMap<>();

    /// The endpoints that have been asked for the members, or have failed.
    private final Set<Endpoint> heard = new HashSet<>();

    private @Nullable String scope;
    private @Nullable Primary primary;

    /// The leader according to a DCS watch. It does not expire, because a watch reports changes.
    private @Nullable Report watched;

    Topology(Set<Endpoint> seeds, List<Address> fallbackHosts) {
        this.seeds = seeds;
        this.fallbackHosts = fallbackHosts;
    }

    // ---- observations

    void answered(Endpoint endpoint, Answer answer, long now) {
        if (answer instanceof Report report) {
            scope = scope == null ? report.scope() : scope;
            if (!Objects.equals(scope, report.scope())) {
                // Addresses are reused, for example those of pods.
                String problem =
                        report.scope() == null
                                ? "it names no cluster"
                                : "it belongs to cluster " + report.scope() + ", not to " + scope;
                answered(endpoint, new Failure(new IOException(problem)), now);
                return;
            }
        } else {
            heard.add(endpoint);
        }
        answers.put(endpoint, answer);
        confirm(now);
    }

    void listed(Endpoint endpoint, List<Member> list, long now) {
        heard.add(endpoint);
        if (answers.get(endpoint) instanceof Report report) {
            merge(list, nameOf(endpoint, report), now);
        }
    }

    /// @param leader the member that holds the leader key, if it runs as a primary
    void watched(
            String cluster, List<Member> list, @Nullable String leader, long timeline, long now) {
        scope = cluster;
        watched =
                leader == null
                        ? null
                        : new Report(cluster, leader, Role.LEADER, timeline, Map.of(), now);
        confirm(now);
        merge(list, leader, now);
    }

    /// Only the primary's list removes members: while there is none, a member without an agent can
    /// be the one that accepts writes. The list of any other member can be outdated.
    private void merge(List<Member> list, @Nullable String author, long now) {
        Primary current = confirmed(now);
        boolean complete =
                current != null
                        && current.name().equals(author)
                        && list.stream().anyMatch(member -> member.name().equals(author));
        if (complete) {
            members.clear();
        }
        for (Member member : list) {
            if (current == null || !members.containsKey(member.name())) {
                members.put(member.name(), member);
            }
        }
        answers.keySet().retainAll(endpoints());
        heard.retainAll(endpoints());
        confirm(now);
    }

    /// Discards the answers, because the members are no longer polled.
    void suspend() {
        answers.clear();
        heard.clear();
    }

    private void confirm(long now) {
        Set<String> names = new LinkedHashSet<>();
        answers.forEach((endpoint, answer) -> {
            String name = answer instanceof Report report ? nameOf(endpoint, report) : null;
            if (name != null) {
                names.add(name);
            }
        });
        if (watched != null && watched.name() != null) {
            names.add(watched.name());
        }
        for (String name : names) {
            Report report = reportOf(name, now);
            if (report == null || !report.role().leads()) {
                continue;
            }
            if (primary != null && primary.name().equals(name)) {
                long timeline = report.timeline() == 0 ? primary.timeline() : report.timeline();
                primary = new Primary(name, timeline, primary.since());
            } else if (primary == null || supersedes(report, primary, now)) {
                primary = new Primary(name, report.timeline(), now);
            }
        }
    }

    /// No single sign is enough. A response can be delayed, a standby can be promoted by hand, and
    /// an operator can return to an earlier timeline.
    private boolean supersedes(Report claim, Primary former, long now) {
        boolean laterTimeline = claim.timeline() > former.timeline();
        boolean holdsKey = claim.role() == Role.LEADER;
        boolean askedLater = claim.askedAt() - former.since() > 0;
        Report own = reportOf(former.name(), now);
        return switch (own == null ? Role.OTHER : own.role()) {
            case LEADER -> holdsKey && laterTimeline;
            case UNVERIFIED_LEADER -> holdsKey && (laterTimeline || askedLater);
            case STANDBY, OTHER -> laterTimeline || (holdsKey && askedLater);
        };
    }

    private @Nullable String nameOf(Endpoint endpoint, Report report) {
        return report.name() != null
                ? report.name()
                : members.values().stream()
                        .filter(member -> endpoint.equals(member.api()))
                        .map(Member::name)
                        .findFirst()
                        .orElse(null);
    }

    /// The newest report that still counts. A member can have several endpoints, under other names.
    private @Nullable Report reportOf(String name, long now) {
        Report newest = watched != null && name.equals(watched.name()) ? watched : null;
        for (Map.Entry<Endpoint, Answer> entry : answers.entrySet()) {
            if (entry.getValue() instanceof Report report
                    && now - report.askedAt() < FRESH
                    && name.equals(nameOf(entry.getKey(), report))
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

    /// The primary, if it still reports that it leads.
    @Nullable Primary confirmed(long now) {
        Report report = primary == null ? null : reportOf(primary.name(), now);
        return report != null && report.role().leads() ? primary : null;
    }

    @Nullable Address addressOf(@Nullable Primary which) {
        Member member = which == null ? null : members.get(which.name());
        return member == null ? null : member.postgres();
    }

    /// The servers to try, best first.
    ///
    /// @param turn spreads connections over the standbys
    /// @param patient whether to offer only confirmed servers while first answers are outstanding
    List<Candidate> candidates(Target target, int turn, boolean patient, long now) {
        boolean outstanding = !heard.containsAll(endpoints());
        List<Candidate> found = new ArrayList<>();
        if (target.standby()) {
            List<Candidate> unverified = new ArrayList<>();
            for (Member member : members.values()) {
                if (member.postgres() == null) {
                    continue;
                }
                Candidate standby = new Candidate(member.postgres(), true, true, 0);
                Report report = reportOf(member.name(), now);
                Boolean serves = report == null ? null : report.servesReads().get(target.maxLag());
                outstanding |= report != null && serves == null;
                if (Boolean.TRUE.equals(serves)) {
                    found.add(standby);
                } else if (report == null
                        && !member.noLoadBalance()
                        && target.maxLag() == Target.ANY_LAG) {
                    unverified.add(standby);
                }
            }
            Collections.rotate(found, turn);
            if (patient && outstanding) {
                return found;
            }
            found.addAll(unverified);
        }
        if (target.primary()) {
            Address confirmed = addressOf(confirmed(now));
            if (confirmed != null) {
                found.add(new Candidate(confirmed, false, true, 0));
            } else if (!patient || !outstanding) {
                found.addAll(possiblePrimaries(now));
            }
        }
        return found;
    }

    /// The last known servers, without those that report being standbys.
    private List<Candidate> possiblePrimaries(long now) {
        long minTimeline = primary == null ? 0 : primary.timeline();
        Address last = addressOf(primary);
        Set<Address> published = new LinkedHashSet<>();
        Set<Address> standbys = new HashSet<>();
        for (Member member : members.values()) {
            Report report = reportOf(member.name(), now);
            if (member.postgres() != null) {
                published.add(member.postgres());
                if (report != null && report.role() == Role.STANDBY) {
                    standbys.add(member.postgres());
                }
            }
        }
        return Stream.of(published, fallbackHosts, unlistedSeeds(published))
                .<Address>flatMap(Collection::stream)
                .distinct()
                .filter(address -> !standbys.contains(address))
                .sorted(Comparator.comparing(address -> !address.equals(last)))
                .map(address ->
                        new Candidate(address, false, published.contains(address), minTimeline))
                .toList();
    }

    /// A member whose agent is stopped is not listed. If all other servers use one port, its server
    /// is expected on that port too.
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

    /// Whether another server is confirmed as the primary. An address that the cluster does not
    /// publish may be an alias of the primary, so the timeline decides for it.
    ///
    /// @param timeline the timeline that the server was on; 0 if unknown
    boolean isDeposed(Candidate server, long timeline, long now) {
        Primary current = confirmed(now);
        if (current == null) {
            return false;
        }
        Address address = addressOf(current);
        if (address != null && (server.published() || server.address().equals(address))) {
            return !server.address().equals(address);
        }
        return timeline != 0 && current.timeline() != 0 && timeline != current.timeline();
    }

    /// Whether the member at this address reports that it should not get read traffic.
    boolean refusesReads(Address address, long maxLag, long now) {
        return members.values().stream()
                .filter(member -> address.equals(member.postgres()))
                .map(member -> reportOf(member.name(), now))
                .anyMatch(report ->
                        report != null && !report.servesReads().getOrDefault(maxLag, true));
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
