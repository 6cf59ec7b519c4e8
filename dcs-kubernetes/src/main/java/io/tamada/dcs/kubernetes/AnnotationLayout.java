package io.tamada.dcs.kubernetes;

import io.tamada.dcs.Json;
import io.tamada.dcs.KeyPaths;
import io.tamada.dcs.KeyValueStore.Entry;
import io.tamada.ha.dcs.DcsKey;
import io.tamada.ha.model.Revision;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/// Maps DCS keys and values to object annotations and back, in Patroni's layout.
///
/// @param prefix the prefix of all object names: the scope and the Citus group
/// @param endpoints whether the objects are Endpoints. The leader object is then named by the
///   prefix alone, because the Service of that name uses its addresses.
record AnnotationLayout(String prefix, boolean endpoints) {

    /// The pod annotation that holds a member's status.
    static final String MEMBER = "status";

    /// The annotation that protects an Endpoints object. When kube-controller-manager starts, it
    /// deletes the Endpoints that have neither a Service of the same name nor this annotation.
    private static final String PROTECTION_ANNOTATION = "control-plane.alpha.kubernetes.io/leader";

    private static final List<String> SYNC = List.of("leader", "quorum", "sync_standby");
    private static final List<String> FAILOVER =
            List.of("leader", "member", "scheduled_at", "max_gap", "site");

    /// The status fields that are valid only together with the `optime` that they were written
    /// with.
    private static final List<String> OPTIME_BOUND_FIELDS =
            List.of("acknowledged_lsn", "lossless_ends", "written_by");

    private static final List<String> STATUS =
            List.of(
                    "optime",
                    "slots",
                    "retain_slots",
                    "lineage",
                    "reserved_timeline",
                    "reserved_by",
                    "current_site",
                    "acknowledged_lsn",
                    "lossless_ends",
                    "written_by");

    /// Returns the name of the object that holds a key.
    String object(DcsKey.Single key) {
        return switch (key) {
            case INITIALIZE, CONFIG, HISTORY, UPGRADE -> prefix + "-config";
            case LEADER, STATUS, FAILSAFE -> endpoints ? prefix : prefix + "-leader";
            case SYNC -> prefix + "-sync";
            case FAILOVER -> prefix + "-failover";
        };
    }

    /// Returns the annotations that keep Kubernetes from deleting a key's object. The leader object
    /// gets none: the Service for clients already protects it, and the annotation would stop its
    /// mirroring to EndpointSlices.
    Map<String, String> protection(DcsKey.Single key) {
        return endpoints && !object(key).equals(prefix)
                ? Map.of(PROTECTION_ANNOTATION, "{}")
                : Map.of();
    }

    /// Converts a key's value to annotations.
    ///
    /// @param text the value as in other DCS types; null to remove it
    Map<String, @Nullable String> annotations(DcsKey.Single key, @Nullable String text) {
        return switch (key) {
            case INITIALIZE, CONFIG, HISTORY, FAILSAFE, LEADER, UPGRADE -> {
                Map<String, @Nullable String> one = new LinkedHashMap<>();
                one.put(KeyPaths.key(key), text);
                yield one;
            }
            case STATUS -> {
                Map<String, @Nullable String> all = splitFields(STATUS, text);
                String current = optimeSuffix(all.get("optime"));
                OPTIME_BOUND_FIELDS.forEach(
                        name -> all.computeIfPresent(name, (_, value) -> value + current));
                yield all;
            }
            case SYNC -> splitFields(SYNC, text);
            case FAILOVER -> splitFields(FAILOVER, text);
        };
    }

    /// Returns the suffix that ties a field to its `optime`. Patroni and earlier releases leave
    /// unknown annotations unchanged when they write the status, so a field whose suffix names
    /// another `optime` is ignored.
    private static String optimeSuffix(@Nullable String optime) {
        return "@" + optime;
    }

    /// Splits a JSON object into one string per field.
    private static Map<String, @Nullable String> splitFields(
            List<String> names, @Nullable String text) {
        Map<String, ?> fields = text == null ? Map.of() : Json.parseObject(text);
        Map<String, @Nullable String> all = new LinkedHashMap<>();
        for (String name : names) {
            Object value = fields.get(name);
            all.put(
                    name,
                    value == null || value instanceof String
                            ? (String) value
                            : Json.compact(value));
        }
        return all;
    }

    /// Returns all entries except the leader key, in the format of the other DCS types.
    List<Entry> entries(ObjectCache objects, ObjectCache pods) {
        List<Entry> all = new ArrayList<>();
        for (DcsKey.Single key : DcsKey.Single.values()) {
            Entry entry =
                    key == DcsKey.LEADER ? null : entry(key, objects.objects().get(object(key)));
            if (entry != null) {
                all.add(entry);
            }
        }
        pods.objects()
                .values()
                .forEach(pod -> {
                    Entry entry = member(pod);
                    if (entry != null) {
                        all.add(entry);
                    }
                });
        return all;
    }

    /// Returns an object's entry for a key, or null if there is none.
    static @Nullable Entry entry(DcsKey.Single key, @Nullable KubeObject object) {
        if (object == null) {
            return null;
        }
        return switch (key) {
            case INITIALIZE, CONFIG, HISTORY, FAILSAFE, LEADER, UPGRADE -> {
                String text = object.annotations().get(KeyPaths.key(key));
                yield text == null ? null : sharedObjectEntry(KeyPaths.key(key), text, object);
            }
            case STATUS -> {
                String text = joinFields(STATUS, object);
                yield text == null ? null : sharedObjectEntry(KeyPaths.key(key), text, object);
            }
            case SYNC -> ownObjectEntry(key, joinFields(SYNC, object), object);
            case FAILOVER -> ownObjectEntry(key, joinFields(FAILOVER, object), object);
        };
    }

    /// Returns the member entry of a pod, or null if there is none.
    static @Nullable Entry member(KubeObject pod) {
        String text = pod.annotations().get(MEMBER);
        return text == null ? null : sharedObjectEntry(KeyPaths.MEMBERS + pod.name(), text, pod);
    }

    private static @Nullable String joinFields(List<String> names, KubeObject object) {
        Map<String, String> fields = new LinkedHashMap<>();
        for (String name : names) {
            String text = object.annotations().get(name);
            if (text != null) {
                fields.put(name, text);
            }
        }
        String current = optimeSuffix(fields.get("optime"));
        for (String name : OPTIME_BOUND_FIELDS) {
            fields.computeIfPresent(
                    name,
                    (_, text) ->
                            text.endsWith(current)
                                    ? text.substring(0, text.length() - current.length())
                                    : null);
        }
        return fields.isEmpty() ? null : Json.compact(fields);
    }

    /// An entry with its own object uses the object's version as its revision.
    private static @Nullable Entry ownObjectEntry(
            DcsKey.Single key, @Nullable String text, KubeObject object) {
        return text == null
                ? null
                : new Entry(KeyPaths.key(key), text, Revision.of(object.version()), null);
    }

    /// An entry that shares its object cannot use the object's version, so its revision is a hash
    /// of its value. The exception is an empty value, as in the initialize key during bootstrap: it
    /// uses the version, to distinguish consecutive attempts.
    private static Entry sharedObjectEntry(String key, String text, KubeObject object) {
        Revision revision =
                text.isEmpty()
                        ? Revision.of(object.version())
                        : Revision.ofContent(
                                UUID.nameUUIDFromBytes(text.getBytes(StandardCharsets.UTF_8))
                                        .toString());
        return new Entry(key, text, revision, null);
    }
}
