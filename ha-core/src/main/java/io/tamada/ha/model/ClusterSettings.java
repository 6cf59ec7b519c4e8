package io.tamada.ha.model;

import io.tamada.ha.model.internal.Values;
import io.tamada.ha.settings.DynamicKeys;
import io.tamada.ha.settings.Key;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// The parsed dynamic configuration that all members share.
///
/// It is read from the `/config` key. An invalid value falls back to its default and is reported in
/// [#problems()], so that it never stops the engine.
///
/// @param document the configuration as stored, including unknown keys
/// @param problems messages about values that were ignored or adjusted
public record ClusterSettings(
        ConfigDocument document,
        HaTimings timings,
        long maximumLagOnFailover,
        long maximumLagOnSyncnode,
        int maxTimelinesHistory,
        Duration primaryStartTimeout,
        Duration primaryStopTimeout,
        Duration primaryRaceBackoff,
        ReplicationMode replication,
        FailsafeMode failsafe,
        boolean checkTimeline,
        boolean paused,
        @Nullable StandbyCluster standbyCluster,
        Duration memberSlotsTtl,
        boolean useSlots,
        Map<String, SlotDefinition> permanentSlots,
        List<SlotDefinition.Matcher> ignoreSlots,
        List<String> problems) {

    public static final ClusterSettings DEFAULT = of(ConfigDocument.EMPTY);

    private static final Pattern SLOT_NAME = Pattern.compile("[a-z0-9_]{1,63}");

    public ClusterSettings {
        permanentSlots = Map.copyOf(permanentSlots);
        ignoreSlots = List.copyOf(ignoreSlots);
        problems = List.copyOf(problems);
    }

    public boolean isStandbyCluster() {
        return standbyCluster != null;
    }

    /// Returns `synchronous_standby_timeout`; zero if a standby is not replaced for that reason.
    public Duration synchronousStandbyTimeout() {
        return new Reader(document).standbyTimeout();
    }

    public CrossSiteMode crossSite() {
        return new Reader(document).crossSite();
    }

    /// Returns `archived_timeline`, the timeline up to which an operator has confirmed that the
    /// backups can be restored. A number above the current timeline counts as 0, because a major
    /// upgrade begins again with timeline 1.
    public int archivedTimeline(Timeline current) {
        long confirmed = new Reader(document).amount(DynamicKeys.ARCHIVED_TIMELINE);
        return confirmed > current.value() ? 0 : (int) confirmed;
    }

    /// Parses a configuration document. Never fails.
    public static ClusterSettings of(ConfigDocument document) {
        return of(document, new Reader(document));
    }

    /// Every value is validated even if other settings make it irrelevant, so that a later change
    /// cannot expose an old mistake.
    private static ClusterSettings of(ConfigDocument document, Reader r) {
        HaTimings.Adjusted timings = r.timings();
        r.problems.addAll(timings.notes());
        r.tolerated.addAll(timings.notes());
        ReplicationMode replication = r.replication();
        // These settings are parsed on demand. Reading them here reports their problems.
        var _ = r.standbyTimeout();
        var _ = r.crossSite();
        r.checkShapes();
        StandbyCluster standby = StandbyCluster.of(document.section("standby_cluster"));
        return new ClusterSettings(
                document,
                timings.timings(),
                r.amount(DynamicKeys.MAXIMUM_LAG_ON_FAILOVER),
                r.amount(DynamicKeys.MAXIMUM_LAG_ON_SYNCNODE),
                (int) r.amount(DynamicKeys.MAX_TIMELINES_HISTORY),
                r.seconds(DynamicKeys.PRIMARY_START_TIMEOUT, "master_start_timeout"),
                r.seconds(DynamicKeys.PRIMARY_STOP_TIMEOUT, "master_stop_timeout"),
                r.seconds(DynamicKeys.PRIMARY_RACE_BACKOFF),
                standby != null ? ReplicationMode.asynchronous() : replication,
                r.failsafe(),
                r.flag(DynamicKeys.CHECK_TIMELINE),
                r.flag(DynamicKeys.PAUSE),
                standby,
                r.seconds(DynamicKeys.MEMBER_SLOTS_TTL),
                Values.bool(document.at(DynamicKeys.USE_SLOTS.path()))
                        .orElse(DynamicKeys.USE_SLOTS.defaultValue()),
                r.permanentSlots(),
                r.ignoreSlots(),
                r.problems);
    }

    /// Returns the invalid values of a configuration document. Unlike [#problems()], this excludes
    /// timings that were only adjusted to be consistent, and 0 or -1 in place of a default.
    public static List<String> mistakes(ConfigDocument document) {
        Reader r = new Reader(document);
        return of(document, r).problems().stream().filter(p -> !r.tolerated.contains(p)).toList();
    }

    /// Returns the [#problems()] of a document by the name of their setting. The name is empty for
    /// timings that were adjusted to be consistent.
    public static Map<String, List<String>> problemsBySetting(ConfigDocument document) {
        Reader r = new Reader(document);
        return of(document, r).problems().stream()
                .collect(
                        Collectors.groupingBy(
                                problem -> r.settings.getOrDefault(problem, ""),
                                LinkedHashMap::new,
                                Collectors.toList()));
    }

    private static final class Reader {
        private static final List<String> SLOT_KEYS =
                List.of("permanent_replication_slots", "permanent_slots", "slots");

        private final ConfigDocument document;
        private final List<String> problems = new ArrayList<>();

        /// The problems for which a configuration change is not refused.
        private final List<String> tolerated = new ArrayList<>();

        /// The setting that each problem is about.
        private final Map<String, String> settings = new LinkedHashMap<>();

        Reader(ConfigDocument document) {
            this.document = document;
        }

        private void report(String setting, String text) {
            problems.add(setting + ": " + text);
            settings.put(problems.getLast(), setting);
        }

        HaTimings.Adjusted timings() {
            TimingProfile profile = constant(DynamicKeys.PROFILE, TimingProfile.class);
            return HaTimings.adjusted(
                    timing(DynamicKeys.TTL, profile.ttl()),
                    timing(DynamicKeys.LOOP_WAIT, profile.loopWait()),
                    timing(DynamicKeys.RETRY_TIMEOUT, profile.retryTimeout()));
        }

        /// Reads a timing without checking its minimum, to which [HaTimings#adjusted] raises it.
        private long timing(Key.Amount key, long ofProfile) {
            return checked(key, key.name(), ofProfile, 0);
        }

        long amount(Key.Amount key) {
            return checked(key, key.name(), key.defaultValue(), key.min());
        }

        Duration seconds(Key.Amount key) {
            return Duration.ofSeconds(amount(key));
        }

        Duration seconds(Key.Amount key, String legacyName) {
            String name = document.at(key.name()) != null ? key.name() : legacyName;
            return Duration.ofSeconds(checked(key, name, key.defaultValue(), key.min()));
        }

        private long checked(Key.Amount key, String name, long fallback, long min) {
            Object raw = document.at(name);
            if (raw == null) {
                return fallback;
            }
            OptionalLong read =
                    switch (key.unit()) {
                        case NONE -> Values.integer(raw);
                        case BYTES -> Values.bytes(raw);
                        case SECONDS -> Values.seconds(raw);
                    };
            if (read.isPresent() && read.getAsLong() >= min && read.getAsLong() <= key.max()) {
                return read.getAsLong();
            }
            String form =
                    switch (key.unit()) {
                        case NONE -> "a number";
                        case BYTES -> "a size";
                        case SECONDS -> "a time in seconds";
                    };
            String limit = key.max() == Long.MAX_VALUE ? "" : " and at most " + key.max();
            report(
                    name,
                    "%s is not %s of at least %s%s: using %s"
                            .formatted(raw, form, min, limit, fallback));
            // Kubernetes operators and Ansible playbooks write 0 or -1 for a setting that their
            // user has left out.
            // Timings are excluded here, because they are raised to their minimum.
            if (min == key.min()
                    && read.isPresent()
                    && Set.of(0L, -1L).contains(read.getAsLong())) {
                tolerated.add(problems.getLast());
            }
            return fallback;
        }

        boolean flag(Key.Flag key) {
            return flag(key.name(), key.defaultValue());
        }

        private boolean flag(String key, boolean fallback) {
            Object raw = document.at(key);
            if (raw == null) {
                return fallback;
            }
            return Values.bool(raw)
                    .orElseGet(() -> {
                        report(key, raw + " is not a boolean: using " + fallback);
                        return fallback;
                    });
        }

        private String word(Key.Choice key) {
            return Objects.toString(document.at(key.name()), key.defaultValue());
        }

        private boolean isQuorum(Key.Choice mode) {
            return word(mode).equalsIgnoreCase("quorum");
        }

        private boolean isOn(Key.Choice mode) {
            return flag(mode.name(), Values.bool(mode.defaultValue()).orElseThrow());
        }

        private <E extends Enum<E>> E constant(Key.Choice key, Class<E> type) {
            String word = word(key).toLowerCase(Locale.ROOT);
            if (!key.words().contains(word)) {
                report(
                        key.name(),
                        "%s is not one of %s: using %s"
                                .formatted(
                                        word(key),
                                        String.join(", ", key.words()),
                                        key.defaultValue()));
                word = key.defaultValue();
            }
            return Enum.valueOf(type, word.toUpperCase(Locale.ROOT));
        }

        ReplicationMode replication() {
            boolean quorum = isQuorum(DynamicKeys.SYNCHRONOUS_MODE);
            boolean strict = flag(DynamicKeys.SYNCHRONOUS_MODE_STRICT);
            int count = (int) amount(DynamicKeys.SYNCHRONOUS_NODE_COUNT);
            if (!quorum && !isOn(DynamicKeys.SYNCHRONOUS_MODE)) {
                return ReplicationMode.asynchronous();
            }
            return quorum
                    ? new ReplicationMode.Quorum(count, strict)
                    : new ReplicationMode.Priority(count, strict);
        }

        Duration standbyTimeout() {
            return seconds(DynamicKeys.SYNCHRONOUS_STANDBY_TIMEOUT);
        }

        CrossSiteMode crossSite() {
            return constant(DynamicKeys.SYNCHRONOUS_CROSS_SITE, CrossSiteMode.class);
        }

        FailsafeMode failsafe() {
            if (isQuorum(DynamicKeys.FAILSAFE_MODE)) {
                return FailsafeMode.QUORUM;
            }
            return isOn(DynamicKeys.FAILSAFE_MODE) ? FailsafeMode.ALL : FailsafeMode.OFF;
        }

        /// Reports the sections and lists that are ignored because their value has the wrong type.
        void checkShapes() {
            SLOT_KEYS.forEach(key -> checkShape(key, Map.class, "a mapping"));
            checkShape("ignore_slots", List.class, "a list");
            checkShape("standby_cluster", Map.class, "a mapping");
            checkShape("standby_cluster.create_replica_methods", List.class, "a list");
        }

        private void checkShape(String key, Class<?> shape, String words) {
            Object value = document.at(key.split("\\.", -1));
            if (!Values.isUnset(value) && !shape.isInstance(value)) {
                report(key, "the value is not " + words + ": ignored");
            }
        }

        private void checkWord(String place, Map<?, ?> entry, String key, List<String> words) {
            String word = attribute(entry, key);
            if (word != null && !words.contains(word)) {
                report(
                        place,
                        "%s %s is not one of %s".formatted(key, word, String.join(", ", words)));
            }
        }

        Map<String, SlotDefinition> permanentSlots() {
            Map<String, SlotDefinition> result = new LinkedHashMap<>();
            for (String key : SLOT_KEYS) {
                if (document.at(key) instanceof Map<?, ?> map && !map.isEmpty()) {
                    map.forEach((name, value) -> {
                        SlotDefinition slot = SlotDefinition.of(value);
                        if (slot == null || !SLOT_NAME.matcher(String.valueOf(name)).matches()) {
                            report(
                                    key + "." + name,
                                    "ignored; define a physical slot, or a logical slot with database and plugin, with a name that matches [a-z0-9_]{1,63}");
                        } else {
                            result.put(String.valueOf(name), slot);
                            if (value instanceof Map<?, ?> entry) {
                                checkWord(
                                        key + "." + name,
                                        entry,
                                        "cluster_type",
                                        List.of("primary", "standby"));
                            }
                        }
                    });
                    break;
                }
            }
            return result;
        }

        List<SlotDefinition.Matcher> ignoreSlots() {
            List<SlotDefinition.Matcher> result = new ArrayList<>();
            if (document.at("ignore_slots") instanceof List<?> list) {
                for (Object item : list) {
                    if (item instanceof Map<?, ?> m) {
                        checkWord("ignore_slots", m, "type", List.of("physical", "logical"));
                        result.add(
                                new SlotDefinition.Matcher(
                                        text(m, "name"),
                                        attribute(m, "type"),
                                        attribute(m, "database"),
                                        attribute(m, "plugin")));
                    } else {
                        report("ignore_slots", item + " is not a mapping: ignored");
                    }
                }
            }
            return result;
        }

        /// As in Patroni, an empty attribute counts as not set.
        private static @Nullable String attribute(Map<?, ?> map, String key) {
            return Values.isUnset(map.get(key)) ? null : text(map, key);
        }

        private static @Nullable String text(Map<?, ?> map, String key) {
            Object value = map.get(key);
            return value == null ? null : value.toString();
        }
    }
}
