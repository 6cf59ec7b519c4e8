package io.tamada.dcs.health;

import io.tamada.dcs.Json;
import io.tamada.dcs.JsonException;
import io.tamada.dcs.internal.Timestamps;
import io.tamada.ha.model.Alarm;
import io.tamada.ha.model.AlarmCode;
import io.tamada.ha.model.Lsn;
import io.tamada.ha.model.MemberName;
import io.tamada.ha.model.MemberRole;
import io.tamada.ha.model.MemberStatus;
import io.tamada.ha.model.PeerAnswer;
import io.tamada.ha.model.PostgresState;
import io.tamada.ha.model.PromotionObstacle;
import io.tamada.ha.model.Tags;
import io.tamada.ha.model.Timeline;
import io.tamada.ha.model.internal.MemberExtras;
import io.tamada.ha.model.internal.Values;
import io.tamada.operations.journal.OwnTerm;
import io.tamada.operations.protocol.JsonBinding;
import io.tamada.operations.protocol.MemberObservations;
import io.tamada.operations.protocol.TamadaSection;
import java.time.Duration;
import java.time.Instant;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The status document of a Tamada or Patroni member, or the reason why there is none.
public final class MemberReport {

    private static final Set<PostgresState> BUSY =
            Set.of(
                    PostgresState.INITIALIZING,
                    PostgresState.CUSTOM_BOOTSTRAP,
                    PostgresState.CREATING_REPLICA,
                    PostgresState.STARTING,
                    PostgresState.STARTING_AFTER_CUSTOM_BOOTSTRAP,
                    PostgresState.RESTARTING,
                    PostgresState.STOPPING);

    private final Map<String, @Nullable Object> document;
    private final @Nullable String problem;
    private final TamadaSection tamada;

    /// Creates a report.
    ///
    /// @param document empty if the member did not respond
    /// @param problem null if the member responded
    public MemberReport(Map<String, @Nullable Object> document, @Nullable String problem) {
        this.document = document;
        this.problem = problem;
        tamada = JsonBinding.readWithDefaults(document.get("tamada"), TamadaSection.NONE);
    }

    /// Parses the body of a response, whatever its status code.
    public static MemberReport parse(String body) {
        try {
            return new MemberReport(Json.parseObject(body), null);
        } catch (JsonException e) {
            return unreachable("responded without a status document");
        }
    }

    public static MemberReport unreachable(String problem) {
        return new MemberReport(Map.of(), problem);
    }

    /// Returns the whole document; empty if the member did not respond.
    public Map<String, @Nullable Object> document() {
        return document;
    }

    /// Returns why there is no document; null if the member responded.
    public @Nullable String problem() {
        return problem;
    }

    /// Returns what an election needs. A document without a WAL position means that the member's
    /// PostgreSQL did not respond. Its section `patroni` shows that it comes from an agent.
    public PeerAnswer answer() {
        if (problem != null) {
            return new PeerAnswer.Silent(problem);
        }
        Object wal = document.get("xlog") != null ? document.get("xlog") : document.get("wal");
        if (!(wal instanceof Map<?, ?> positions)) {
            return new PeerAnswer.Silent(
                    "its agent responds, but PostgreSQL does not (state: " + state() + ")",
                    has(MemberRole.UNINITIALIZED),
                    !section("patroni").isEmpty());
        }
        long location = number(positions.get("location"));
        boolean primary = location > 0 || has(MemberRole.PRIMARY);
        long received = number(positions.get("received_location"));
        long replayed = number(positions.get("replayed_location"));
        long position = primary ? location : Math.max(received, replayed);
        long timeline = number(document.get("timeline"));
        return new PeerAnswer.Answered(
                !primary,
                Lsn.of(Math.max(0, position)),
                timeline > 0 && timeline <= Integer.MAX_VALUE ? Timeline.of((int) timeline) : null,
                tags(),
                flag("watchdog_failed"),
                tamada.leaseGeneration(),
                tamada.replaying(),
                extras().lineage(),
                obstacles());
    }

    /// Returns the state of PostgreSQL; `unknown` if the server or the member does not respond.
    public String state() {
        return Objects.toString(document.get("state"), "unknown");
    }

    /// Whether the member reports that its PostgreSQL is running.
    public boolean isRunning() {
        return state().equals(PostgresState.RUNNING.text());
    }

    /// Whether the member reports this role.
    public boolean has(MemberRole role) {
        return document.get("role") instanceof String text
                && MemberRole.of(text).filter(role::equals).isPresent();
    }

    /// Returns a boolean field of Patroni's document; false if it is absent.
    public boolean flag(String key) {
        return Values.bool(document.get(key)).orElse(false);
    }

    /// Returns how a standby gets its WAL; null if it gets none.
    public @Nullable String replicationState() {
        return document.get("replication_state") instanceof String text ? text : null;
    }

    /// Whether the other member is a stalled standby of this one: it is connected and behind, but
    /// acknowledges no WAL.
    public boolean seesStalled(MemberName other) {
        return observed().stalledStandbys().contains(other.value());
    }

    /// Whether this member streams WAL to the other.
    public boolean sendsTo(MemberName other) {
        return !seesStalled(other)
                && document.get("replication") instanceof List<?> senders
                && senders.stream()
                        .anyMatch(s ->
                                s instanceof Map<?, ?> sender
                                        && "streaming".equals(sender.get("state"))
                                        && other.value().equals(sender.get("application_name")));
    }

    /// Whether the member runs Tamada, and not Patroni.
    public boolean isTamada() {
        return document.get("tamada") instanceof Map<?, ?>;
    }

    /// Returns the version of Tamada or Patroni; null if unknown.
    public @Nullable String agentVersion() {
        if (isTamada()) {
            return tamada.version();
        }
        return section("patroni").get("version") instanceof String version ? version : null;
    }

    /// Returns `server_version_num`; 0 if PostgreSQL does not respond.
    public long serverVersion() {
        return number(document.get("server_version"));
    }

    /// Returns the program and its version, as in `Tamada 0.7.0`; null if unknown.
    public @Nullable String agent() {
        String version = agentVersion();
        return version == null ? null : (isTamada() ? "Tamada " : "Patroni ") + version;
    }

    /// Returns `17.2` for 170002 and `9.6.24` for 90624; null if PostgreSQL does not respond.
    public @Nullable String serverRelease() {
        long number = serverVersion();
        if (number >= 100_000) {
            return number / 10_000 + "." + number % 10_000;
        }
        return number <= 0 ? null : number / 10_000 + "." + number / 100 % 100 + "." + number % 100;
    }

    /// Returns when PostgreSQL was started; null if it does not respond.
    public @Nullable Instant postmasterStart() {
        String text = Objects.toString(document.get("postmaster_start_time"), "");
        return Timestamps.parse(text.replace(' ', 'T')).orElse(null);
    }

    /// Returns how long ago this standby last saw the leader renew its lease; null if unknown.
    public @Nullable Duration leaderLeaseAge() {
        Long age = tamada.leaderLeaseAgeMs();
        return age == null ? null : Duration.ofMillis(age);
    }

    /// Returns what the member's journal says about its latest term as the leader.
    OwnTerm term() {
        return tamada.term();
    }

    /// Whether PostgreSQL was started or promoted within this time, by the member's own clock.
    public boolean hasStartedWithin(Duration time) {
        long now = number(document.get("dcs_last_seen"));
        Instant promoted = Timestamps.parse(String.valueOf(term().since())).orElse(null);
        // `dcs_last_seen` serves as the member's clock, and does not advance while the member
        // cannot read the DCS.
        return now > 0
                && reachesDcs()
                && Stream.of(postmasterStart(), promoted)
                        .anyMatch(at -> at != null && now - at.getEpochSecond() < time.toSeconds());
    }

    /// Returns the current WAL position of a primary, or the received position of a standby.
    public Lsn position() {
        Map<?, ?> xlog = section("xlog");
        return Lsn.of(
                number(xlog.get(xlog.containsKey("location") ? "location" : "received_location")));
    }

    /// Returns the replay position of a standby.
    public Lsn replayed() {
        return Lsn.of(number(section("xlog").get("replayed_location")));
    }

    /// Whether the member is the leader and has neither a lease guard nor a watchdog.
    public boolean isUnfenced() {
        return tamada.unfenced();
    }

    /// Whether the member, as the leader, makes the candidate of a switchover synchronous first.
    /// Patroni and releases up to 0.7.0 do not. It says so only in synchronous mode.
    public boolean makesCandidateSynchronous() {
        return tamada.makesCandidateSynchronous();
    }

    /// Returns the running long task; null for none.
    public @Nullable String task() {
        return tamada.task();
    }

    /// Whether the member is starting, stopping, copying or promoting its server.
    public boolean isBusy() {
        return task() != null || PostgresState.of(state()).filter(BUSY::contains).isPresent();
    }

    /// Returns the running long task or upgrade check with its progress; null for none.
    public @Nullable String work() {
        if (task() == null) {
            return observed().upgradeCheck();
        }
        String detail = tamada.taskDetail();
        return detail == null ? task() : task() + ", " + detail;
    }

    /// Returns a member key with what this report says, for use while the DCS is down.
    public MemberStatus update(MemberStatus member) {
        MemberStatus.Builder status =
                member.toBuilder()
                        .state(state())
                        .role(Objects.toString(document.get("role"), ""))
                        .replicationState(replicationState())
                        .extra(extras());
        if (answer() instanceof PeerAnswer.Answered server) {
            status.timeline(server.timeline())
                    .tags(server.tags())
                    .received(position())
                    .replayed(replayed());
        }
        return status.build();
    }

    /// Returns the alarms as one text; null for none.
    public @Nullable String alarm() {
        return extras().alarm();
    }

    /// Returns the member's current alarms.
    public List<Alarm> alarms() {
        return extras().alarms();
    }

    /// Whether the member has an alarm or a note with this code.
    public boolean has(AlarmCode code) {
        return alarms().stream().anyMatch(alarm -> alarm.is(code));
    }

    public boolean reachesDcs() {
        return !tamada.dcsUnreachable();
    }

    public Stream<MemberName> absentMembers() {
        return tamada.absentMembers().stream()
                .filter(name -> !name.isBlank() && !name.equals(MemberName.RESERVED))
                .map(MemberName::of);
    }

    public Tags tags() {
        Map<String, Object> result = new LinkedHashMap<>();
        section("tags")
                .forEach((name, tag) -> {
                    if (tag != null) {
                        result.put(String.valueOf(name), tag);
                    }
                });
        return new Tags(result);
    }

    private Set<PromotionObstacle> obstacles() {
        List<String> codes = extras().obstacles();
        Set<PromotionObstacle> found = EnumSet.allOf(PromotionObstacle.class);
        found.removeIf(obstacle -> !codes.contains(obstacle.code()));
        // Either means that the member could not take the leader key now.
        if (!reachesDcs()
                || alarms().stream().anyMatch(a -> a.code().equals("dcs_write_refused"))) {
            found.add(PromotionObstacle.DCS_UNREACHABLE);
        }
        return found;
    }

    /// Returns the member's observations, from which the cluster's health is evaluated.
    public MemberObservations observed() {
        return tamada.observed();
    }

    /// Returns why the standby holds back its replay on purpose; null if it does not.
    public @Nullable String replayDelay() {
        if (Boolean.TRUE.equals(section("xlog").get("paused"))) {
            return "its replay is paused";
        }
        String delay = observed().recoveryMinApplyDelay();
        return delay == null ? null : "recovery_min_apply_delay is " + delay;
    }

    /// Whether the last check with this name has completed.
    public boolean hasChecked(String name) {
        return observed().checked().contains(name);
    }

    /// Returns the fields that are in the member key too.
    private MemberExtras extras() {
        return MemberExtras.parse(tamada.extras().fields());
    }

    private Map<?, ?> section(String name) {
        return document.get(name) instanceof Map<?, ?> map ? map : Map.of();
    }

    private static long number(@Nullable Object value) {
        return value instanceof Number number ? number.longValue() : 0;
    }
}
