package io.tamada.pg.archive;

import io.tamada.ha.model.Timeline;
import io.tamada.ha.model.TimelineHistory;
import io.tamada.pg.format.WalSegment;
import io.tamada.pg.timeline.HistoryFiles;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongFunction;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/// The archived files around one timeline switch.
///
/// @param timeline the number of the new timeline
/// @param needed the history files and the last complete segment, without which a recovery ends at
///   the switch. Segments are archived in order, so any backlog includes that segment
/// @param earlier a sample of the segments before the switch, at doubling distances
/// @param later the first segment of the new timeline
public record TimelineSwitchFiles(
        int timeline, List<String> needed, List<String> earlier, String later) {

    /// Returns the files for each switch, oldest first.
    public static List<TimelineSwitchFiles> of(
            TimelineHistory written, Timeline current, long segmentSize) {
        TimelineHistory history = written.effective();
        List<TimelineHistory.Switch> switches = history.switches();
        LongFunction<String> name =
                number -> WalSegment.name(history, current, number, segmentSize);
        List<TimelineSwitchFiles> all = new ArrayList<>();
        for (int i = 0; i < switches.size(); i++) {
            int begun = (i + 1 < switches.size() ? switches.get(i + 1).parent() : current).value();
            long first = switches.get(i).at().value() / segmentSize;
            List<String> earlier =
                    LongStream.iterate(1, distance -> distance < first, distance -> distance * 2)
                            .mapToObj(distance -> name.apply(first - distance))
                            .toList();
            Stream<String> histories =
                    IntStream.rangeClosed(switches.get(i).parent().value() + 1, begun)
                            .mapToObj(HistoryFiles::name);
            all.add(
                    new TimelineSwitchFiles(
                            begun,
                            Stream.concat(earlier.stream().limit(1), histories).toList(),
                            earlier,
                            name.apply(first)));
        }
        return all;
    }
}
