package io.tamada.dcs.peer;

import io.tamada.dcs.internal.JsonBinding;
import io.tamada.ha.model.Lsn;
import io.tamada.ha.model.MemberName;
import io.tamada.ha.model.SyncState;
import io.tamada.ha.model.SystemId;
import io.tamada.ha.model.internal.ClusterRecord;
import io.tamada.ha.model.internal.KeyVersions;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// The JSON form of a [ClusterRecord], on disk and between members.
public final class RecordDocument {

    /// The field that has the record, and the query parameter that requests it in a status.
    public static final String FIELD = "record";

    private static final String WITHOUT_ADDRESS = "members_without_address";

    /// @param membersWithoutAddress the members that are known only by name. Release 0.7.0 needs an
    ///   address for each of `members`.
    private record Fields(
            Optional<SystemId> systemIdentifier,
            Map<MemberName, Urls> members,
            Optional<List<MemberName>> membersWithoutAddress,
            Optional<MemberName> leader,
            int timeline,
            Lsn optime,
            Optional<Lsn> acknowledgedLsn,
            Optional<MemberName> syncLeader,
            List<MemberName> syncStandbys,
            int quorum,
            String syncWrite,
            List<String> replacedSyncWrites,
            String configWrite,
            List<String> replacedConfigWrites) {}

    private record Urls(String apiUrl, Optional<String> connUrl) {}

    private RecordDocument() {}

    public static Map<String, @Nullable Object> of(ClusterRecord record) {
        Map<MemberName, Urls> members = new TreeMap<>();
        List<MemberName> names = new ArrayList<>();
        record.members()
                .forEach((name, address) -> {
                    if (address.apiUrl() == null) {
                        names.add(name);
                    } else {
                        members.put(
                                name,
                                new Urls(address.apiUrl(), Optional.ofNullable(address.connUrl())));
                    }
                });
        Map<String, @Nullable Object> document =
                JsonBinding.write(
                        new Fields(
                                Optional.ofNullable(record.systemId()),
                                members,
                                Optional.of(names),
                                Optional.ofNullable(record.leader()),
                                record.progress().timeline(),
                                record.progress().optime(),
                                Optional.ofNullable(record.progress().acknowledged()),
                                Optional.ofNullable(record.sync().leader()),
                                List.copyOf(record.sync().standbys()),
                                record.sync().quorum(),
                                record.syncWrites().current(),
                                record.syncWrites().replaced(),
                                record.configWrites().current(),
                                record.configWrites().replaced()));
        document.remove(WITHOUT_ADDRESS, List.of());
        return document;
    }

    /// Returns [ClusterRecord#NONE] for anything that is not a valid record. Unknown fields are
    /// ignored.
    public static ClusterRecord parse(@Nullable Object document) {
        try {
            return record(JsonBinding.read(document, Fields.class));
        } catch (IllegalArgumentException _) {
            return ClusterRecord.NONE;
        }
    }

    private static ClusterRecord record(Fields in) {
        if (in.systemIdentifier().isEmpty()) {
            return ClusterRecord.NONE;
        }
        Map<MemberName, ClusterRecord.Address> members = new TreeMap<>();
        in.membersWithoutAddress()
                .orElse(List.of())
                .forEach(name -> members.put(name, ClusterRecord.Address.UNKNOWN));
        in.members()
                .forEach((name, urls) ->
                        members.put(
                                name,
                                new ClusterRecord.Address(
                                        urls.apiUrl(), urls.connUrl().orElse(null))));
        return new ClusterRecord(
                in.systemIdentifier().get(),
                members,
                in.leader().orElse(null),
                new ClusterRecord.Progress(
                        in.timeline(), in.optime(), in.acknowledgedLsn().orElse(null)),
                new SyncState(
                        in.syncLeader().orElse(null),
                        new TreeSet<>(in.syncStandbys()),
                        in.quorum()),
                new KeyVersions(in.syncWrite(), in.replacedSyncWrites()),
                new KeyVersions(in.configWrite(), in.replacedConfigWrites()));
    }
}
