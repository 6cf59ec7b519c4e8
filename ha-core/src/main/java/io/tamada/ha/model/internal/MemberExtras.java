package io.tamada.ha.model.internal;

import io.tamada.ha.model.Alarm;
import io.tamada.ha.model.ConfigDocument;
import io.tamada.ha.model.Lineage;
import io.tamada.ha.model.Timeline;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The fields that Tamada adds to Patroni's member key, and their JSON form. Most are documented at
/// the accessors of `MemberStatus`. A field with an invalid value is read as absent.
///
/// @param obstacles the codes of its promotion obstacles, to which a later release may add
/// @param restores whether the member is configured to restore the cluster from a backup, and the
///   cluster does not exist yet
/// @param memberTags the [MemberTags] that it has applied; null for Patroni and release 0.7.0,
///   which ignore them
/// @param unknown the fields that this release does not know
public record MemberExtras(
        @Nullable String software,
        @Nullable String site,
        @Nullable String alarm,
        List<Alarm> alarms,
        Set<String> location,
        List<String> obstacles,
        Lineage lineage,
        @Nullable Timeline dataTimeline,
        boolean claimsRestart,
        boolean restores,
        boolean waitsForLease,
        @Nullable String leaseRenewal,
        Duration leaseTtl,
        boolean lacksWal,
        @Nullable String progress,
        @Nullable ConfigDocument memberTags,
        ConfigDocument unknown) {

    public static final MemberExtras NONE = builder().build();

    public MemberExtras {
        alarms = List.copyOf(alarms);
        location = Set.copyOf(location);
        obstacles = List.copyOf(obstacles);
    }

    public static MemberExtras parse(Map<?, ?> fields) {
        Map<String, @Nullable Object> rest = new LinkedHashMap<>();
        fields.forEach((name, value) -> rest.put(String.valueOf(name), value));
        ConfigDocument memberTags =
                rest.get("member_tags") instanceof Map
                        ? ConfigDocument.of(rest).section("member_tags")
                        : null;
        rest.remove("member_tags");
        return builder()
                .software(rest.remove("software") instanceof String text ? text : null)
                .site(text(rest.remove("site")))
                .alarm(text(rest.remove("alarm")))
                .alarms(
                        Stream.of("alarms", "notes")
                                .flatMap(field -> Alarm.parse(rest.remove(field)).stream())
                                .toList())
                .location(words(text(rest.remove("location"))))
                .obstacles(
                        rest.remove("promotion_obstacles") instanceof List<?> codes
                                ? codes.stream().map(String::valueOf).toList()
                                : List.of())
                .lineage(Lineage.parse(rest.remove("lineage")))
                .dataTimeline(timeline(Values.integer(rest.remove("data_timeline")).orElse(0)))
                .claimsRestart(Boolean.TRUE.equals(rest.remove("claims_restart")))
                .restores(Boolean.TRUE.equals(rest.remove("restores")))
                .waitsForLease(Boolean.TRUE.equals(rest.remove("waits_for_lease")))
                .leaseRenewal(rest.remove("lease_renewal") instanceof String text ? text : null)
                .leaseTtl(millis(Values.integer(rest.remove("lease_ttl_ms")).orElse(0)))
                .lacksWal(Boolean.TRUE.equals(rest.remove("missing_wal")))
                .progress(text(rest.remove("progress")))
                .memberTags(memberTags)
                .unknown(ConfigDocument.of(rest))
                .build();
    }

    /// Returns the JSON form, without the fields that have no value.
    public Map<String, @Nullable Object> document() {
        Map<String, @Nullable Object> out = new LinkedHashMap<>();
        out.put("software", software);
        out.put("site", site);
        out.put("alarm", alarm);
        Alarm.documents(alarms)
                .forEach((field, list) -> out.put(field, list.isEmpty() ? null : list));
        out.put("location", location.isEmpty() ? null : String.join(" ", new TreeSet<>(location)));
        out.put("promotion_obstacles", obstacles.isEmpty() ? null : obstacles);
        out.put("lineage", lineage.isKnown() ? lineage.toString() : null);
        out.put("data_timeline", dataTimeline == null ? null : dataTimeline.value());
        out.put("claims_restart", claimsRestart);
        out.put("restores", restores);
        out.put("waits_for_lease", waitsForLease);
        out.put("lease_renewal", leaseRenewal);
        out.put("lease_ttl_ms", leaseTtl.isZero() ? null : leaseTtl.toMillis());
        out.put("missing_wal", lacksWal);
        out.put("progress", progress);
        out.put("member_tags", memberTags == null ? null : memberTags.root());
        out.values().removeIf(value -> value == null || Boolean.FALSE.equals(value));
        unknown.root().forEach(out::putIfAbsent);
        return out;
    }

    private static @Nullable String text(@Nullable Object value) {
        return value instanceof String text && !text.isBlank() ? text : null;
    }

    private static Set<String> words(@Nullable String text) {
        return text == null ? Set.of() : Set.copyOf(List.of(text.split(" ", -1)));
    }

    private static @Nullable Timeline timeline(long number) {
        return number > 0 && number <= Integer.MAX_VALUE ? Timeline.of((int) number) : null;
    }

    private static Duration millis(long number) {
        return Duration.ofMillis(Math.clamp(number, 0, Integer.MAX_VALUE));
    }

    public static Builder builder() {
        return new Builder();
    }

    public Builder toBuilder() {
        return builder()
                .software(software)
                .site(site)
                .alarm(alarm)
                .alarms(alarms)
                .location(location)
                .obstacles(obstacles)
                .lineage(lineage)
                .dataTimeline(dataTimeline)
                .claimsRestart(claimsRestart)
                .restores(restores)
                .waitsForLease(waitsForLease)
                .leaseRenewal(leaseRenewal)
                .leaseTtl(leaseTtl)
                .lacksWal(lacksWal)
                .progress(progress)
                .memberTags(memberTags)
                .unknown(unknown);
    }

    /// Starts without any field.
    public static final class Builder {
        private @Nullable String software;
        private @Nullable String site;
        private @Nullable String alarm;
        private List<Alarm> alarms = List.of();
        private Set<String> location = Set.of();
        private List<String> obstacles = List.of();
        private Lineage lineage = Lineage.UNKNOWN;
        private @Nullable Timeline dataTimeline;
        private boolean claimsRestart;
        private boolean restores;
        private boolean waitsForLease;
        private @Nullable String leaseRenewal;
        private Duration leaseTtl = Duration.ZERO;
        private boolean lacksWal;
        private @Nullable String progress;
        private @Nullable ConfigDocument memberTags;
        private ConfigDocument unknown = ConfigDocument.EMPTY;

        private Builder() {}

        public Builder software(@Nullable String value) {
            software = value;
            return this;
        }

        public Builder site(@Nullable String value) {
            site = value;
            return this;
        }

        public Builder alarm(@Nullable String value) {
            alarm = value;
            return this;
        }

        public Builder alarms(List<Alarm> value) {
            alarms = value;
            return this;
        }

        public Builder location(Set<String> value) {
            location = value;
            return this;
        }

        public Builder obstacles(List<String> value) {
            obstacles = value;
            return this;
        }

        public Builder lineage(Lineage value) {
            lineage = value;
            return this;
        }

        public Builder dataTimeline(@Nullable Timeline value) {
            dataTimeline = value;
            return this;
        }

        public Builder claimsRestart(boolean value) {
            claimsRestart = value;
            return this;
        }

        public Builder restores(boolean value) {
            restores = value;
            return this;
        }

        public Builder waitsForLease(boolean value) {
            waitsForLease = value;
            return this;
        }

        public Builder leaseRenewal(@Nullable String value) {
            leaseRenewal = value;
            return this;
        }

        public Builder leaseTtl(Duration value) {
            leaseTtl = value;
            return this;
        }

        public Builder lacksWal(boolean value) {
            lacksWal = value;
            return this;
        }

        public Builder progress(@Nullable String value) {
            progress = value;
            return this;
        }

        public Builder memberTags(@Nullable ConfigDocument value) {
            memberTags = value;
            return this;
        }

        public Builder unknown(ConfigDocument value) {
            unknown = value;
            return this;
        }

        public MemberExtras build() {
            return new MemberExtras(
                    software,
                    site,
                    alarm,
                    alarms,
                    location,
                    obstacles,
                    lineage,
                    dataTimeline,
                    claimsRestart,
                    restores,
                    waitsForLease,
                    leaseRenewal,
                    leaseTtl,
                    lacksWal,
                    progress,
                    memberTags,
                    unknown);
        }
    }
}
