package io.tamada.dcs.health;

import io.tamada.dcs.health.ElectionScenario.Keys;
import io.tamada.dcs.health.ElectionScenario.Survivor;
import io.tamada.dcs.health.ElectionScenario.Trait;
import io.tamada.ha.model.MemberName;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/// Generates small random clusters. Each property has few values, so a seeded sample covers most of
/// their pairs and triples.
final class ElectionScenarios {

    private ElectionScenarios() {}

    static Stream<ElectionScenario> of(int survivors, int count) {
        return LongStream.range(0, count)
                .mapToObj(seed -> draw(survivors, new SplittableRandom(seed)));
    }

    private static ElectionScenario draw(int size, SplittableRandom random) {
        Keys keys = any(random, List.of(Keys.values()));
        String mode = any(random, List.of("off", "on", "quorum"));
        Long acknowledged =
                mode.equals("off") || random.nextInt(3) == 0
                        ? null
                        : any(random, keys == Keys.RESERVED ? List.of(400L) : List.of(400L, 600L));
        List<Survivor> survivors = new ArrayList<>();
        for (int i = 0; i < size; i++) {
            // A DCS that shows nothing of a survivor's timeline was restored from a backup.
            int timeline = random.nextInt(keys == Keys.NOTHING ? 8 : 2) == 0 ? 2 : 1;
            long position = any(random, List.of(400L, ElectionScenario.FORK, 600L, 1000L));
            survivors.add(
                    new Survivor(
                            i == 0 && random.nextInt(4) == 0
                                    ? ElectionScenario.LEADER
                                    : MemberName.of("m" + i),
                            timeline,
                            timeline == 2 ? Math.max(position, ElectionScenario.FORK) : position,
                            !mode.equals("off") && random.nextInt(3) > 0,
                            random.nextBoolean()
                                    ? Trait.NONE
                                    : any(random, List.of(Trait.values()))));
        }
        return new ElectionScenario(
                keys, mode, any(random, List.of(100L, 1L << 20)), acknowledged, survivors);
    }

    private static <T> T any(SplittableRandom random, List<T> values) {
        return values.get(random.nextInt(values.size()));
    }
}
