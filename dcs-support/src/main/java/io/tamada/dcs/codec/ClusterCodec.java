package io.tamada.dcs.codec;

import io.tamada.dcs.Json;
import io.tamada.dcs.KeyValueStore;
import io.tamada.ha.dcs.DcsEntry;
import io.tamada.ha.model.ClusterStatus;
import io.tamada.ha.model.ClusterView;
import io.tamada.ha.model.ConfigDocument;
import io.tamada.ha.model.FailoverRequest;
import io.tamada.ha.model.FailsafeList;
import io.tamada.ha.model.Lsn;
import io.tamada.ha.model.MemberName;
import io.tamada.ha.model.SyncState;
import io.tamada.ha.model.TimelineHistory;
import io.tamada.ha.model.internal.Sites;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Converts between typed entries and the values of Patroni's DCS keys.
///
/// Encoding is exact: Patroni's key order, no spaces, non-ASCII characters escaped. Decoding is
/// lenient and never throws. It accepts legacy formats, replaces an invalid value with a safe
/// default, and reports it in [ClusterView#problems()].
public final class ClusterCodec {

    private ClusterCodec() {}

    /// Returns the value to store in the entry's key.
    public static String encode(DcsEntry entry) {
        return switch (entry) {
            case DcsEntry.Initialize(var id) -> id == null ? "" : id.value();
            case DcsEntry.Config(ConfigDocument document) -> Json.compact(document.root());
            case DcsEntry.Status(ClusterStatus status) -> Json.compact(status(status));
            case DcsEntry.Sync(SyncState state) -> Json.compact(sync(state));
            case DcsEntry.Failover(FailoverRequest request) ->
                    Json.compact(FailoverCodec.encode(request));
            case DcsEntry.History(TimelineHistory history) ->
                    Json.compact(HistoryCodec.encode(history));
            case DcsEntry.Failsafe(FailsafeList list) -> Json.compact(FailsafeCodec.encode(list));
            case DcsEntry.Upgrade(ConfigDocument document) -> Json.compact(document.root());
            case DcsEntry.Member(var status) -> Json.compact(MemberCodec.encode(status));
        };
    }

    private static Map<String, Object> status(ClusterStatus status) {
        Map<String, Object> out = new LinkedHashMap<>();
        out.put("optime", status.optime().value());
        Map<String, Lsn> positions = status.slotPositions();
        if (!positions.isEmpty()) {
            Map<String, Object> slots = new LinkedHashMap<>();
            positions.forEach((name, position) -> slots.put(name, position.value()));
            out.put("slots", slots);
        }
        if (!status.retainSlots().isEmpty()) {
            out.put("retain_slots", status.retainSlots());
        }
        String site = Sites.current(status);
        if (site != null) {
            out.put("current_site", site);
        }
        Lsn acknowledged = status.acknowledged();
        if (acknowledged != null) {
            out.put("acknowledged_lsn", acknowledged.value());
        }
        Map<String, Object> lossless = new LinkedHashMap<>();
        status.losslessEnds()
                .forEach((timeline, end) -> lossless.put(timeline.toString(), end.value()));
        if (!lossless.isEmpty()) {
            out.put("lossless_ends", lossless);
        }
        MemberName author = status.author();
        if (author != null) {
            out.put("written_by", author.value());
        }
        if (status.lineage().isKnown()) {
            out.put("lineage", status.lineage().toString());
        }
        ClusterStatus.Reservation reservation = status.reservation();
        if (reservation != null) {
            out.put("reserved_timeline", reservation.timeline().value());
            out.put("reserved_by", reservation.member().value());
        }
        return out;
    }

    private static Map<String, @Nullable Object> sync(SyncState state) {
        Map<String, @Nullable Object> out = new LinkedHashMap<>();
        out.put("leader", state.leader() == null ? null : state.leader().value());
        out.put("quorum", state.quorum());
        out.put(
                "sync_standby",
                state.standbys().isEmpty()
                        ? null
                        : String.join(
                                ",", state.standbys().stream().map(MemberName::value).toList()));
        return out;
    }

    /// Decodes a cluster's keys, given by their relative names. Unknown keys are ignored.
    public static ClusterView decode(Collection<KeyValueStore.Entry> entries) {
        return new ClusterDecoder().decode(entries);
    }

    /// Parses a member name. Returns null if the text is not a valid name.
    public static @Nullable MemberName name(@Nullable String text) {
        return text == null || text.isBlank() || text.strip().equals(MemberName.RESERVED)
                ? null
                : MemberName.of(text.strip());
    }
}
