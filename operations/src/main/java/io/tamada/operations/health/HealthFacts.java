package io.tamada.operations.health;

import io.tamada.dcs.health.MemberReport;
import io.tamada.ha.health.Objection;
import io.tamada.ha.health.internal.Eligibility;
import io.tamada.ha.model.Alarm;
import io.tamada.ha.model.Alarm.Severity;
import io.tamada.ha.model.AlarmCode;
import io.tamada.ha.model.ClusterSettings;
import io.tamada.ha.model.ClusterView;
import io.tamada.ha.model.MemberName;
import io.tamada.ha.model.MemberRole;
import io.tamada.ha.model.MemberStatus;
import io.tamada.ha.model.SlotDefinition;
import io.tamada.ha.model.internal.MemberTags;
import io.tamada.ha.model.internal.SlotNames;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiFunction;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// What is known about a cluster at one moment.
///
/// @param cluster the cluster name, for the suggested commands
/// @param view the last state read from the DCS
/// @param dcsReachable false if that state may be outdated
/// @param reports what the members say about themselves; a key in the DCS outlives its member
public record HealthFacts(
        String cluster,
        ClusterView view,
        ClusterSettings settings,
        boolean dcsReachable,
        Map<MemberName, MemberReport> reports) {

    /// The path at which a standby probes its server before it responds.
    public static final String FRESH_STATUS_PATH = "patroni";

    /// The prefix of the problem text for a member whose certificate this client has rejected. Such
    /// a member may well be healthy.
    public static final String UNTRUSTED_PREFIX = "this client does not trust the certificate of ";

    /// With these alarms, the agent cannot query PostgreSQL, but PostgreSQL still serves its
    /// clients.
    private static final List<AlarmCode> ONLY_THE_AGENT_IS_LOCKED_OUT =
            List.of(
                    AlarmCode.LOGIN_REFUSED,
                    AlarmCode.NO_FREE_CONNECTION,
                    AlarmCode.OVERLOADED,
                    AlarmCode.MONITORING_FAILS);

    public HealthFacts {
        reports = Map.copyOf(reports);
    }

    /// Collects the members' reports. It asks for the result of their last HA cycle, which costs
    /// them nothing, and for a new one only where an old position would look like lag, or where the
    /// leader does not respond.
    ///
    /// @param ask sends `GET` for a path to the members concurrently, and returns the reports in
    ///   the same order
    public static HealthFacts collect(
            String cluster,
            ClusterView view,
            ClusterSettings settings,
            boolean dcsReachable,
            BiFunction<List<MemberStatus>, String, List<MemberReport>> ask) {
        List<MemberStatus> members = new ArrayList<>(view.members().values());
        if (view.isLeaderless()) {
            // A primary that keeps running in failsafe mode has no member key, so query the members
            // of the failsafe list too.
            view.failsafe()
                    .value()
                    .members()
                    .forEach((name, url) -> {
                        if (view.member(name) == null) {
                            members.add(MemberStatus.builder(name).apiUrl(url).build());
                        }
                    });
        }
        Map<MemberName, MemberReport> reports = reportsOf(members, "health", ask);
        HealthFacts last = new HealthFacts(cluster, view, settings, dcsReachable, reports);
        List<MemberStatus> behind = members.stream().filter(last::needsFreshStatus).toList();
        Map<MemberName, MemberReport> fresh = reportsOf(behind, FRESH_STATUS_PATH, ask);
        fresh.values().removeIf(report -> report.problem() != null);
        reports.putAll(fresh);
        // The DCS is considered unreachable if none of the responding members reaches it, even if
        // this client does.
        List<MemberReport> responding =
                reports.values().stream().filter(report -> report.problem() == null).toList();
        boolean usable =
                responding.isEmpty() || responding.stream().anyMatch(MemberReport::reachesDcs);
        return new HealthFacts(cluster, view, settings, dcsReachable && usable, reports);
    }

    /// Collects the facts for a plan, which needs the current WAL positions of the selected
    /// members.
    ///
    /// @param ask as for [#collect]
    public static HealthFacts fresh(
            String cluster,
            ClusterView view,
            ClusterSettings settings,
            boolean dcsReachable,
            Predicate<MemberName> asked,
            BiFunction<List<MemberStatus>, String, List<MemberReport>> ask) {
        List<MemberStatus> members =
                view.members().values().stream().filter(m -> asked.test(m.name())).toList();
        Map<MemberName, MemberReport> reports = reportsOf(members, FRESH_STATUS_PATH, ask);
        return new HealthFacts(cluster, view, settings, dcsReachable, reports);
    }

    private static Map<MemberName, MemberReport> reportsOf(
            List<MemberStatus> members,
            String path,
            BiFunction<List<MemberStatus>, String, List<MemberReport>> ask) {
        Iterator<MemberReport> answers = ask.apply(members, path).iterator();
        Map<MemberName, MemberReport> reports = new HashMap<>();
        members.forEach(member -> reports.put(member.name(), answers.next()));
        return reports;
    }

    private boolean needsFreshStatus(MemberStatus member) {
        MemberName name = member.name();
        boolean unanswered = view.leaderMember() != null && leaderReport().problem() != null;
        return !view.leader().isHeldBy(name)
                && ((unanswered && report(name).leaderLeaseAge() != null) || lag(name) != null);
    }

    /// Returns an objection if a member lags too far behind the leader; otherwise null. All WAL
    /// counts, whether or not it contains commits.
    @Nullable Objection lag(MemberName name) {
        return Eligibility.of(view, settings)
                .againstRunningLeader(
                        view.status().optime(),
                        settings.maximumLagOnFailover(),
                        0,
                        view.status().lineage())
                .firstObjection(name, report(name).answer(), Set.of(Objection.Reason.LAG));
    }

    /// Returns the rules of an election, for the members as they report themselves.
    public Eligibility eligibility() {
        return Eligibility.of(view.toBuilder().members(members()).build(), settings);
    }

    public MemberReport report(MemberName name) {
        return reports.getOrDefault(name, MemberReport.unreachable("not queried"));
    }

    /// Returns the report of the member that holds the leader key.
    MemberReport leaderReport() {
        MemberName name = view.leaderName();
        return name == null ? MemberReport.unreachable("there is no leader") : report(name);
    }

    public boolean hasUntrustedCertificate(MemberName name) {
        String problem = report(name).problem();
        return problem != null && problem.startsWith(UNTRUSTED_PREFIX);
    }

    /// Returns the members of the view, with the tags and the replication state of this moment.
    public List<MemberStatus> members() {
        return view.members().values().stream().map(this::current).toList();
    }

    /// Updates a member key from the current reports. If the member's agent is down, or is Patroni
    /// before 3.1, the replication state is taken from the member that sends it WAL.
    private MemberStatus current(MemberStatus member) {
        if (hasUntrustedCertificate(member.name())) {
            return member;
        }
        MemberReport report = report(member.name());
        boolean sentTo = reports.values().stream().anyMatch(r -> r.sendsTo(member.name()));
        String own = report.replicationState();
        return member.toBuilder()
                .replicationState(own == null && sentTo ? "streaming" : own)
                .tags(report.problem() == null ? report.tags() : member.tags())
                .build();
    }

    public List<Alarm> alarms(MemberStatus member) {
        MemberReport report = report(member.name());
        return report.problem() == null ? report.alarms() : member.alarms();
    }

    /// Whether a member has an alarm with one of these codes that is more than a note.
    public boolean hasAlarm(MemberStatus member, AlarmCode... codes) {
        return alarms(member).stream()
                .anyMatch(a -> a.severity() != Severity.NOTE && Stream.of(codes).anyMatch(a::is));
    }

    /// Whether a member has an alarm that disables it, so that it will not recover by itself.
    public boolean isStuck(MemberStatus member) {
        return alarms(member).stream().anyMatch(Alarm::disablesMember);
    }

    /// Returns how long ago a standby last saw the leader renew its lease; null if none reports it.
    public @Nullable Duration leaseAge() {
        return reports.values().stream()
                .map(MemberReport::leaderLeaseAge)
                .filter(Objects::nonNull)
                .min(Comparator.naturalOrder())
                .orElse(null);
    }

    /// Whether the leader has missed a renewal of its lease.
    public boolean isLeaseOverdue() {
        Duration age = leaseAge();
        return age != null && age.toMillis() > settings.timings().ttl().toMillis() / 2;
    }

    /// Whether the leader does not respond to the caller, while nothing shows that it has failed.
    public boolean isLeaderUnknown() {
        MemberStatus leader = view.leaderMember();
        return leader != null
                && servingLeader() == null
                && report(leader.name()).problem() != null
                && leader.isRunning()
                && !isLeaseOverdue()
                && (dcsReachable
                        || reports.values().stream().anyMatch(r -> r.isTamada() && r.reachesDcs()));
    }

    /// Returns the members that run as a primary or standby leader, whatever the leader key says.
    List<MemberName> actingLeaders() {
        return reports.keySet().stream()
                .filter(name -> leads(report(name)) || leadsUnchecked(name))
                .sorted()
                .toList();
    }

    /// Whether the DCS shows a member with an untrusted certificate as the running leader. This
    /// client cannot query such a member.
    private boolean leadsUnchecked(MemberName name) {
        MemberStatus key = view.member(name);
        return hasUntrustedCertificate(name)
                && view.leader().isHeldBy(name)
                && key != null
                && key.isRunning();
    }

    private static boolean leads(MemberReport report) {
        return (report.has(MemberRole.PRIMARY) || report.has(MemberRole.STANDBY_LEADER))
                && (report.isRunning()
                        || ONLY_THE_AGENT_IS_LOCKED_OUT.stream().anyMatch(report::has));
    }

    /// Returns the member that serves as the leader; null if none does. That is the holder of the
    /// leader key, unless the key is free or may be outdated.
    public @Nullable MemberName servingLeader() {
        List<MemberName> leading = actingLeaders();
        MemberName holder = view.leaderName();
        if (holder != null && leading.contains(holder)) {
            return holder;
        }
        return (holder != null && dcsReachable) || leading.isEmpty() ? null : leading.getFirst();
    }

    public List<MemberName> inFailsafe() {
        return reports.keySet().stream()
                .filter(name -> report(name).flag("failsafe_mode_is_active"))
                .sorted()
                .toList();
    }

    /// Returns the members that have left the DCS, and still have slots or are drained. The DCS has
    /// only the slot names, so a slot name is returned if no member remembers the real name.
    public List<String> missing() {
        Map<String, String> bySlot = new TreeMap<>();
        view.status().retainSlots().forEach(slot -> bySlot.put(slot, slot));
        Stream<MemberName> remembered =
                reports.values().stream()
                        .flatMap(MemberReport::absentMembers)
                        .filter(name -> hasSlot(view, settings, name));
        Stream.concat(remembered, MemberTags.drained(settings.document()).stream())
                .forEach(name -> bySlot.put(SlotNames.of(name), name.value()));
        view.members().keySet().forEach(name -> bySlot.remove(SlotNames.of(name)));
        return List.copyOf(bySlot.values());
    }

    /// Whether the cluster keeps a slot for a member that is absent.
    public static boolean hasSlot(ClusterView view, ClusterSettings settings, MemberName member) {
        String slot = SlotNames.of(member);
        return view.status().retainSlots().contains(slot)
                || settings.permanentSlots().get(slot) instanceof SlotDefinition.Physical;
    }
}
