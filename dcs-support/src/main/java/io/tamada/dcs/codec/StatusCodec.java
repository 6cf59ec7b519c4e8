package io.tamada.dcs.codec;

import io.tamada.dcs.Json;
import io.tamada.dcs.JsonException;
import io.tamada.ha.limits.Input;
import io.tamada.ha.model.ClusterStatus;
import io.tamada.ha.model.Lineage;
import io.tamada.ha.model.Lsn;
import io.tamada.ha.model.MemberName;
import io.tamada.ha.model.Timeline;
import io.tamada.ha.model.internal.Errors;
import io.tamada.ha.model.internal.Sites;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// Codec for the `status` key and the legacy `optime/leader` key.
final class StatusCodec {

    private StatusCodec() {}

    static ClusterStatus decode(String key, String text, List<String> problems) {
        Long bare = Fields.wholeNumber(text);
        if (bare != null && bare >= 0) {
            return ClusterStatus.UNKNOWN.withOptime(Lsn.of(bare));
        }
        try {
            return decode(new Fields(key, Json.parseObject(text, Input.KEY_VALUES_MAX), problems));
        } catch (JsonException e) {
            problems.add(key + ": " + Errors.text(e));
            return ClusterStatus.UNKNOWN;
        }
    }

    private static ClusterStatus decode(Fields in) {
        Lsn optime = in.position("optime");
        Map<?, ?> slots = in.object("slots");
        List<?> retained = in.list("retain_slots");
        return Sites.withCurrent(
                        new ClusterStatus(
                                optime == null ? Lsn.ZERO : optime,
                                slots == null ? Map.of() : positions(in, slots),
                                retained == null ? Set.of() : names(in, retained),
                                Lineage.parse(in.text("lineage")),
                                reservation(in)),
                        in.strippedText("current_site"))
                .withAcknowledged(in.position("acknowledged_lsn"))
                .withLosslessEnds(losslessEnds(in))
                .withAuthor(ClusterCodec.name(in.text("written_by")));
    }

    private static Map<Timeline, Lsn> losslessEnds(Fields in) {
        Map<Timeline, Lsn> ends = new HashMap<>();
        Map<?, ?> stored = in.object("lossless_ends");
        if (stored != null) {
            stored.forEach((name, value) -> {
                Long timeline = Fields.wholeNumber(name);
                Long end = Fields.wholeNumber(value);
                if (timeline != null
                        && timeline > 0
                        && timeline <= Integer.MAX_VALUE
                        && end != null
                        && end >= 0) {
                    ends.put(Timeline.of(timeline.intValue()), Lsn.of(end));
                } else {
                    in.problem("lossless_ends." + name + " is not a timeline with a valid LSN");
                }
            });
        }
        return ends;
    }

    private static ClusterStatus.@Nullable Reservation reservation(Fields in) {
        Timeline timeline = in.timeline("reserved_timeline");
        MemberName member = ClusterCodec.name(in.text("reserved_by"));
        return timeline == null || member == null
                ? null
                : new ClusterStatus.Reservation(timeline, member);
    }

    private static Map<String, Lsn> positions(Fields in, Map<?, ?> slots) {
        Map<String, Lsn> positions = new TreeMap<>();
        slots.forEach((slot, value) -> {
            Long position = Fields.wholeNumber(value);
            if (position != null && position >= 0) {
                positions.put(String.valueOf(slot), Lsn.of(position));
            } else {
                in.problem("slots." + slot + " is not a valid LSN");
            }
        });
        return positions;
    }

    private static Set<String> names(Fields in, List<?> retained) {
        Set<String> names = new TreeSet<>();
        for (Object item : retained) {
            if (item instanceof String name) {
                names.add(name);
            } else {
                in.problem("retain_slots contains " + Json.kind(item) + " instead of a slot name");
            }
        }
        return names;
    }
}
