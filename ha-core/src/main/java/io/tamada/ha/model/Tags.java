package io.tamada.ha.model;

import io.tamada.ha.model.internal.Values;
import io.tamada.ha.settings.Key;
import io.tamada.ha.settings.TagKeys;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The tags of a member, with the order and value types of its YAML configuration.
public record Tags(Map<String, Object> all) {

    public static final Tags NONE = new Tags(Map.of());

    public Tags {
        all = Collections.unmodifiableMap(new LinkedHashMap<>(all));
    }

    /// Whether the member has been drained for maintenance. That takes it out of elections,
    /// synchronous replication and read balancing, whatever its other tags say.
    public boolean drained() {
        return isTrue("drained");
    }

    /// Whether the member is excluded from automatic promotion.
    public boolean noFailover() {
        return drained() || neverLeads();
    }

    /// Whether the member is excluded from automatic promotion also when it is not drained: by
    /// `nofailover`, or a priority of 0 or less.
    public boolean neverLeads() {
        return all.containsKey("nofailover")
                ? isTrue(TagKeys.NOFAILOVER)
                : priority(TagKeys.FAILOVER_PRIORITY) <= 0;
    }

    /// Returns the priority among candidates with the same WAL position. The highest wins; 0 means
    /// never.
    public int failoverPriority() {
        return noFailover() ? 0 : priority(TagKeys.FAILOVER_PRIORITY);
    }

    /// Whether the member must not be a synchronous standby.
    public boolean noSync() {
        return drained()
                || (all.containsKey("nosync")
                        ? isTrue(TagKeys.NOSYNC)
                        : priority(TagKeys.SYNC_PRIORITY) <= 0);
    }

    /// Returns the priority for selection as a synchronous standby. The highest is preferred.
    public int syncPriority() {
        return noSync() ? 0 : priority(TagKeys.SYNC_PRIORITY);
    }

    public boolean noLoadBalance() {
        return drained() || isTrue(TagKeys.NOLOADBALANCE);
    }

    /// Whether the member is a preferred source of base backups.
    public boolean cloneFrom() {
        return isTrue(TagKeys.CLONEFROM);
    }

    /// Whether the member uses only the archive. It does not stream and has no slot on any member.
    public boolean noStream() {
        return isTrue(TagKeys.NOSTREAM);
    }

    /// Returns the member to stream from instead of the leader; null if not set.
    public @Nullable MemberName replicateFrom() {
        Object name = all.get("replicatefrom");
        return name == null || name.toString().isBlank() ? null : MemberName.of(name.toString());
    }

    /// Returns these tags with the member excluded from synchronous replication.
    public Tags withNoSync() {
        Map<String, Object> changed = new LinkedHashMap<>(all);
        changed.put("nosync", true);
        changed.put("sync_priority", 0);
        return new Tags(changed);
    }

    /// Returns the tags to publish, omitting boolean tags that have no effect. A drained member
    /// also publishes `nofailover`, `nosync` and `noloadbalance`, because Patroni and earlier
    /// releases do not know `drained`.
    public Tags published() {
        Map<String, Object> result = new LinkedHashMap<>();
        all.forEach((name, value) -> {
            boolean published =
                    switch (name) {
                        case "clonefrom", "noloadbalance", "nostream" -> isTrue(name);
                        case "nofailover" -> isTrue(name) || all.containsKey("failover_priority");
                        case "nosync" -> isTrue(name) || all.containsKey("sync_priority");
                        default -> true;
                    };
            if (published) {
                result.put(name, value);
            }
        });
        if (drained()) {
            List.of("nofailover", "nosync", "noloadbalance")
                    .forEach(name -> result.put(name, true));
        }
        return new Tags(result);
    }

    private boolean isTrue(String name) {
        return Values.bool(all.get(name)).orElse(false);
    }

    private boolean isTrue(Key.Flag tag) {
        return Values.bool(all.get(tag.leaf())).orElse(tag.defaultValue());
    }

    private int priority(Key.Amount tag) {
        return (int) Values.integer(all.get(tag.leaf())).orElse(tag.defaultValue());
    }
}
