package io.tamada.operations.protocol;

import io.tamada.ha.model.Lsn;
import io.tamada.ha.model.MemberName;
import io.tamada.ha.model.SyncState;
import io.tamada.ha.model.SystemId;
import io.tamada.ha.model.internal.ClusterRecord;
import io.tamada.ha.model.internal.KeyVersions;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// The JSON form of a [ClusterRecord], on disk and between members.
public final class RecordDocument {

    /// The field that has the record, and the query parameter that requests it in a status.
    public static final String FIELD = "record";

    /// The members that are known only by name. Release 0.7.0 needs an address for each of
    /// `members`.
    private static final String WITHOUT_ADDRESS = "members_without_address";

    private RecordDocument() {}

    public static Map<String, @Nullable Object> of(ClusterRecord record) {
        Map<String, Object> members = new LinkedHashMap<>();
        List<String> names = new ArrayList<>();
        record.members()
                .forEach((name, address) -> {
                    if (address.apiUrl() == null) {
                        names.add(name.value());
                        return;
                    }
                    Map<String, @Nullable Object> urls = new LinkedHashMap<>();
                    urls.put("api_url", address.apiUrl());
                    urls.put("conn_url", address.connUrl());
                    members.put(name.value(), urls);
                });
        SystemId systemId = record.systemId();
        Lsn acknowledged = record.progress().acknowledged();
        Map<String, @Nullable Object> all = new LinkedHashMap<>();
        all.put("system_identifier", systemId == null ? null : systemId.value());
        all.put("members", members);
        if (!names.isEmpty()) {
            all.put(WITHOUT_ADDRESS, names);
        }
        all.put("leader", Objects.toString(record.leader(), null));
        all.put("timeline", record.progress().timeline());
        all.put("optime", record.progress().optime().value());
        all.put("acknowledged_lsn", acknowledged == null ? null : acknowledged.value());
        all.put("sync_leader", Objects.toString(record.sync().leader(), null));
        all.put("sync_standbys", record.sync().standbys().stream().map(MemberName::value).toList());
        all.put("quorum", record.sync().quorum());
        all.put("sync_write", record.syncWrites().current());
        all.put("replaced_sync_writes", record.syncWrites().replaced());
        all.put("config_write", record.configWrites().current());
        all.put("replaced_config_writes", record.configWrites().replaced());
        return all;
    }

    /// Returns [ClusterRecord#NONE] for anything that is not a valid record. Unknown fields are
    /// ignored.
    public static ClusterRecord parse(@Nullable Object document) {
        try {
            return document instanceof Map<?, ?> all ? record(all) : ClusterRecord.NONE;
        } catch (IllegalArgumentException | ArithmeticException _) {
            return ClusterRecord.NONE;
        }
    }

    private static ClusterRecord record(Map<?, ?> all) {
        Map<MemberName, ClusterRecord.Address> members = new TreeMap<>();
        if (all.containsKey(WITHOUT_ADDRESS)) {
            for (String name : texts(all.get(WITHOUT_ADDRESS))) {
                members.put(MemberName.of(name), ClusterRecord.Address.UNKNOWN);
            }
        }
        Map<?, ?> listed = as(Map.class, all.get("members"));
        listed.forEach((name, value) -> {
            Map<?, ?> urls = as(Map.class, value);
            members.put(
                    MemberName.of(as(String.class, name)),
                    new ClusterRecord.Address(
                            as(String.class, urls.get("api_url")),
                            urls.get("conn_url") instanceof String url ? url : null));
        });
        return new ClusterRecord(
                new SystemId(as(String.class, all.get("system_identifier"))),
                members,
                name(all.get("leader")),
                new ClusterRecord.Progress(
                        integer(all.get("timeline")),
                        Lsn.of(as(Number.class, all.get("optime")).longValue()),
                        all.get("acknowledged_lsn") instanceof Number end
                                ? Lsn.of(end.longValue())
                                : null),
                new SyncState(
                        name(all.get("sync_leader")),
                        new TreeSet<>(
                                texts(all.get("sync_standbys")).stream()
                                        .map(MemberName::of)
                                        .toList()),
                        integer(all.get("quorum"))),
                writes(all.get("sync_write"), all.get("replaced_sync_writes")),
                writes(all.get("config_write"), all.get("replaced_config_writes")));
    }

    private static KeyVersions writes(@Nullable Object current, @Nullable Object replaced) {
        return new KeyVersions(as(String.class, current), texts(replaced));
    }

    private static @Nullable MemberName name(@Nullable Object value) {
        return value == null ? null : MemberName.of(as(String.class, value));
    }

    private static int integer(@Nullable Object value) {
        return Math.toIntExact(as(Number.class, value).longValue());
    }

    private static List<String> texts(@Nullable Object value) {
        List<?> items = as(List.class, value);
        return items.stream().map(item -> as(String.class, item)).toList();
    }

    private static <T> T as(Class<T> type, @Nullable Object value) {
        if (value == null || !type.isInstance(value)) {
            throw new IllegalArgumentException("expected a " + type.getSimpleName());
        }
        return type.cast(value);
    }
}
