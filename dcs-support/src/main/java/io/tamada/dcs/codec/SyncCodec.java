package io.tamada.dcs.codec;

import io.tamada.dcs.Json;
import io.tamada.dcs.JsonException;
import io.tamada.ha.limits.Input;
import io.tamada.ha.model.MemberName;
import io.tamada.ha.model.SyncState;
import io.tamada.ha.model.internal.Errors;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// Decodes the `sync` key.
final class SyncCodec {

    /// The maximum number of standbys. Their names are one JSON string, so the parser's limit on
    /// values does not apply to them.
    private static final int STANDBYS_MAX = 10_000;

    private SyncCodec() {}

    static SyncState decode(String text, List<String> problems) {
        if (text.isBlank()) {
            return SyncState.EMPTY;
        }
        try {
            return decode(
                    new Fields("sync", Json.parseObject(text, Input.KEY_VALUES_MAX), problems));
        } catch (JsonException e) {
            problems.add("sync: " + Errors.text(e));
            return SyncState.EMPTY;
        }
    }

    private static SyncState decode(Fields in) {
        MemberName leader = ClusterCodec.name(in.text("leader"));
        if (leader == null) {
            return SyncState.EMPTY;
        }
        SortedSet<MemberName> standbys = new TreeSet<>();
        String names = in.text("sync_standby");
        String[] parts = names == null ? new String[0] : names.split(",", STANDBYS_MAX + 1);
        if (parts.length > STANDBYS_MAX) {
            in.problem("too many standbys; the limit is " + STANDBYS_MAX);
            return SyncState.EMPTY;
        }
        for (String part : parts) {
            MemberName name = ClusterCodec.name(part);
            if (name != null) {
                standbys.add(name);
            }
        }
        return new SyncState(leader, standbys, quorum(in, in.number("quorum"), standbys.size()));
    }

    /// An unattainable quorum is replaced with the strictest attainable one, so that fewer
    /// candidates qualify, never more.
    private static int quorum(Fields in, @Nullable Long quorum, int voters) {
        if (quorum == null || quorum == 0) {
            return 0;
        }
        int strictest = Math.max(0, voters - 1);
        if (quorum < 0 || quorum > strictest) {
            in.problem(
                    "quorum "
                            + quorum
                            + " cannot be reached with "
                            + voters
                            + " voters: using "
                            + strictest);
            return strictest;
        }
        return quorum.intValue();
    }
}
