package io.tamada.ha.model.internal;

import io.tamada.ha.model.ConfigDocument;
import io.tamada.ha.model.MemberName;
import io.tamada.ha.model.Tags;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// The tags that the dynamic configuration sets for individual members. They override those in the
/// member's configuration file.
///
/// ```yaml
/// member_tags:
///   node2: {noloadbalance: true, drained: true}
/// ```
public final class MemberTags {

    public static final String SETTING = "member_tags";

    /// The tag that `drain` sets. It is a separate tag, so that `undrain` leaves the other tags
    /// unchanged.
    public static final String DRAINED = "drained";

    private static final Set<String> FLAGS =
            Set.of("nofailover", "nosync", "noloadbalance", "clonefrom", "nostream", DRAINED);

    /// The flag that takes precedence over each priority.
    private static final Map<String, String> PRIORITIES =
            Map.of("failover_priority", "nofailover", "sync_priority", "nosync");

    private MemberTags() {}

    /// Returns the valid tags that a dynamic configuration has for a member.
    public static Map<String, Object> of(ConfigDocument config, MemberName member) {
        Map<String, Object> tags = new LinkedHashMap<>();
        config.section(SETTING, member.value())
                .root()
                .forEach((name, value) -> {
                    if (value != null && problem(name, value).isEmpty()) {
                        tags.put(name, value);
                    }
                });
        return tags;
    }

    /// Returns the effective tags of a member: those in its configuration file, overridden by the
    /// dynamic configuration.
    public static Tags effective(ConfigDocument config, MemberName member, Tags inFile) {
        Map<String, Object> overrides = of(config, member);
        Map<String, Object> tags = new LinkedHashMap<>(inFile.all());
        // A flag in the file would otherwise cancel the priority.
        PRIORITIES.forEach((priority, flag) -> {
            if (overrides.containsKey(priority)) {
                tags.remove(flag);
            }
        });
        tags.putAll(overrides);
        return new Tags(tags);
    }

    public static boolean isDrained(ConfigDocument config, MemberName member) {
        return new Tags(of(config, member)).drained();
    }

    /// Returns the drained members, including those that have no key in the DCS.
    public static SortedSet<MemberName> drained(ConfigDocument config) {
        SortedSet<MemberName> drained = new TreeSet<>();
        for (String name : config.section(SETTING).root().keySet()) {
            if (isName(name) && isDrained(config, MemberName.of(name))) {
                drained.add(MemberName.of(name));
            }
        }
        return drained;
    }

    /// Whether a member can have this name.
    public static boolean isName(String name) {
        return !name.isBlank() && !name.equals(MemberName.RESERVED);
    }

    /// Returns a dynamic configuration with changed tags of one member, and without empty sections.
    ///
    /// @param changes a null value removes the tag
    public static ConfigDocument changed(
            ConfigDocument config,
            MemberName member,
            Map<String, ? extends @Nullable Object> changes) {
        // A dotted path would split a name that has dots.
        Map<String, @Nullable Object> members = new LinkedHashMap<>(config.section(SETTING).root());
        ConfigDocument tags =
                config.section(SETTING, member.value()).patched(ConfigDocument.of(changes));
        if (tags.root().isEmpty()) {
            members.remove(member.value());
        } else {
            members.put(member.value(), tags.root());
        }
        return config.with(SETTING, members.isEmpty() ? null : members);
    }

    /// Returns what is wrong with the value of a tag. Custom tags can have any single value.
    public static Optional<String> problem(String tag, Object value) {
        if (FLAGS.contains(tag) && Values.bool(value).isEmpty()) {
            return Optional.of("expected true or false");
        }
        if (PRIORITIES.containsKey(tag) && Values.integer(value).isEmpty()) {
            return Optional.of("expected an integer");
        }
        return value instanceof Map || value instanceof List
                ? Optional.of("expected a single value")
                : Optional.empty();
    }

    /// Returns a message for each entry of a dynamic configuration that is ignored as invalid.
    public static List<String> problems(ConfigDocument config) {
        List<String> problems = new ArrayList<>();
        config.section(SETTING)
                .root()
                .forEach((member, entry) -> {
                    String path = SETTING + "." + member;
                    if (entry instanceof Map<?, ?> tags) {
                        tags.forEach((tag, value) ->
                                Optional.ofNullable(value)
                                        .flatMap(given -> problem(tag.toString(), given))
                                        .ifPresent(why ->
                                                problems.add(path + "." + tag + ": " + why)));
                    } else if (entry != null) {
                        problems.add(path + ": expected a mapping of tags");
                    }
                });
        return problems;
    }
}
