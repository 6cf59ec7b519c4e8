package io.tamada.simulator.invariant;

import io.tamada.simulator.world.Branch;
import io.tamada.simulator.world.DataDirectory;
import io.tamada.simulator.world.PostgresServer;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;

/// Invariant 13: no two promotions take the same timeline number, unless a restored DCS has
/// forgotten the first, or they belong to different major versions.
public final class TimelineUnique extends Watching {

    private final Map<Integer, Branch> byNumber = new HashMap<>();

    public TimelineUnique(Judgement judgement) {
        super(judgement);
        world().store()
                .observe((key, _) -> {
                    if (key.equals("initialize")) {
                        byNumber.clear();
                    }
                });
    }

    @Override
    public void becameWritable(PostgresServer server) {
        DataDirectory data = Objects.requireNonNull(server.disk());
        int timeline = data.branch().timeline();
        Branch begun =
                data.branch().lineage().stream()
                        .filter(b -> b.timeline() == timeline)
                        .toList()
                        .getLast();
        Branch before = byNumber.put(timeline, begun);
        if (timeline > 1
                && before != null
                && before != begun
                && !judgement().wasStoreJustRestored()) {
            violated(
                    "timeline "
                            + timeline
                            + " was begun twice, the second time by "
                            + server.machine().name());
        }
    }
}
