package io.tamada.operations.protocol;

import io.tamada.ha.model.Lsn;
import io.tamada.ha.model.MemberName;
import io.tamada.ha.model.SyncState;
import io.tamada.ha.model.SystemId;
import io.tamada.ha.model.internal.ClusterRecord;
import io.tamada.ha.model.internal.KeyVersions;
import io.tamada.operations.protocol.JsonBinding.OmitEmpty;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The JSON form of a [ClusterRecord], on disk and between members.
///
/// @param membersWithoutAddress the members that are known only by name. Release 0.7.0 needs an
///   address for each of `members`.
public record RecordDocument(
        @Nullable String systemIdentifier,
        Map<MemberName, ClusterRecord.Address> members,
        @OmitEmpty @Nullable List<String> membersWithoutAddress,
        @Nullable String leader,
        int timeline,
        Lsn optime,
        @Nullable Lsn acknowledgedLsn,
        @Nullable String syncLeader,
        List<String> syncStandbys,
        int quorum,
        String syncWrite,
        List<String> replacedSyncWrites,
        String configWrite,
        List<String> replacedConfigWrites) {

    /// The field that has the record, and the query parameter that requests it in a status.
    public static final String FIELD = "record";

    public RecordDocument {
        Stream.of(
                        members,
                        optime,
                        syncStandbys,
                        syncWrite,
                        replacedSyncWrites,
                        configWrite,
                        replacedConfigWrites)
                .forEach(Objects::requireNonNull);
        members.values().forEach(address -> Objects.requireNonNull(address.apiUrl()));
    }

    /// Returns a record as a tree.
    public static Map<String, @Nullable Object> of(ClusterRecord record) {
        Map<MemberName, ClusterRecord.Address> members = new TreeMap<>(record.members());
        members.values().removeIf(address -> address.apiUrl() == null);
        SystemId systemId = record.systemId();
        RecordDocument document =
                new RecordDocument(
                        systemId == null ? null : systemId.value(),
                        members,
                        record.members().keySet().stream()
                                .filter(name -> !members.containsKey(name))
                                .map(MemberName::value)
                                .toList(),
                        Objects.toString(record.leader(), null),
                        record.progress().timeline(),
                        record.progress().optime(),
                        record.progress().acknowledged(),
                        Objects.toString(record.sync().leader(), null),
                        record.sync().standbys().stream().map(MemberName::value).toList(),
                        record.sync().quorum(),
                        record.syncWrites().current(),
                        record.syncWrites().replaced(),
                        record.configWrites().current(),
                        record.configWrites().replaced());
        return JsonBinding.write(document);
    }

    /// Returns [ClusterRecord#NONE] for anything that is not a valid record. Unknown fields are
    /// ignored.
    public static ClusterRecord parse(@Nullable Object tree) {
        RecordDocument document = JsonBinding.readOrNull(tree, RecordDocument.class);
        try {
            return document == null ? ClusterRecord.NONE : document.toRecord();
        } catch (IllegalArgumentException _) {
            return ClusterRecord.NONE;
        }
    }

    private ClusterRecord toRecord() {
        if (systemIdentifier == null) {
            return ClusterRecord.NONE;
        }
        Map<MemberName, ClusterRecord.Address> all = new TreeMap<>(members);
        if (membersWithoutAddress != null) {
            membersWithoutAddress.forEach(
                    name -> all.putIfAbsent(MemberName.of(name), ClusterRecord.Address.UNKNOWN));
        }
        return new ClusterRecord(
                new SystemId(systemIdentifier),
                all,
                name(leader),
                new ClusterRecord.Progress(timeline, optime, acknowledgedLsn),
                new SyncState(
                        name(syncLeader),
                        new TreeSet<>(syncStandbys.stream().map(MemberName::of).toList()),
                        quorum),
                new KeyVersions(syncWrite, replacedSyncWrites),
                new KeyVersions(configWrite, replacedConfigWrites));
    }

    private static @Nullable MemberName name(@Nullable String text) {
        return text == null ? null : MemberName.of(text);
    }
}
