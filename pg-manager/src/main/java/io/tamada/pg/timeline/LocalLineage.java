package io.tamada.pg.timeline;

import io.tamada.ha.model.Lineage;
import io.tamada.ha.model.LocalPostgres;
import io.tamada.ha.model.Lsn;
import io.tamada.ha.model.Timeline;
import io.tamada.ha.model.TimelineHistory;
import io.tamada.io.file.DurableFiles;
import io.tamada.io.file.InputReader;
import io.tamada.pg.format.DataDirectory;
import io.tamada.pg.internal.SideFile;
import io.tamada.pg.server.PgInstance;
import io.tamada.pg.server.Postmaster;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Determines the promotions that lead to the local data.
///
/// The history file gives their timelines and positions, and the WAL their identities. WAL is
/// recycled, so the result is also kept in the data directory, where base backups and `pg_rewind`
/// copy it together with the data that it describes.
public final class LocalLineage {

    private static final System.Logger LOG = System.getLogger(LocalLineage.class.getName());

    /// A server that is this far into its timeline has received the first record.
    private static final long FIRST_RECORD_BYTES = 8192;

    private final DataDirectory data;
    private final PgInstance instance;
    private volatile @Nullable RunLineage run;
    private volatile @Nullable RunLineage saved;

    /// The lineage within one run of the server. A rewind or a clone may change it between runs.
    private record RunLineage(Instant start, Lineage lineage) {}

    public LocalLineage(PgInstance instance) {
        this.instance = instance;
        data = instance.data();
    }

    /// Returns the lineage of the probed server or data; unknown if its history file is missing.
    public Lineage of(LocalPostgres seen) {
        Timeline timeline = seen.timeline();
        LocalPostgres.Server server = seen.running();
        RunLineage known = run;
        boolean sameRun =
                server == null
                        ? seen instanceof LocalPostgres.Stopping
                        : known != null && known.start().equals(server.postmasterStart());
        if (sameRun
                && known != null
                && timeline != null
                && known.lineage().timeline() == timeline.value()) {
            return known.lineage();
        }
        Lineage lineage = timeline == null ? Lineage.UNKNOWN : read(data, timeline);
        run =
                server != null && isFinal(lineage, seen)
                        ? new RunLineage(server.postmasterStart(), lineage)
                        : null;
        return lineage;
    }

    private static boolean isFinal(Lineage lineage, LocalPostgres seen) {
        if (!lineage.isKnown()) {
            return false;
        }
        Lineage.Promotion last = lineage.promotions().getLast();
        return last.id() != 0
                || !(seen instanceof LocalPostgres.Standby standby)
                || standby.position().minus(last.at()) > FIRST_RECORD_BYTES;
    }

    private static Lineage read(DataDirectory data, Timeline timeline) {
        TimelineHistory history = data.history(timeline);
        if (history == null) {
            return Lineage.UNKNOWN;
        }
        long segmentSize = data.segmentSize();
        Lineage stored = stored(data);
        List<Lineage.Promotion> promotions = new ArrayList<>();
        Lsn start = Lsn.ZERO;
        for (TimelineHistory.Switch end : history.switches()) {
            promotions.add(new Lineage.Promotion(end.parent(), start, 0));
            start = end.at();
        }
        promotions.add(new Lineage.Promotion(timeline, start, 0));
        return new Lineage(
                new Lineage(promotions)
                        .recent().promotions().stream()
                                .map(p -> withPromotionId(p, data, segmentSize, stored))
                                .toList());
    }

    private static Lineage.Promotion withPromotionId(
            Lineage.Promotion start, DataDirectory data, long segmentSize, Lineage stored) {
        long id =
                start.at().isZero() || Long.bitCount(segmentSize) != 1
                        ? 0
                        : PromotionRecord.time(
                                data.walDirectory(), segmentSize, start.timeline(), start.at());
        return id != 0
                ? new Lineage.Promotion(start.timeline(), start.at(), id)
                : stored.promotions().stream()
                        .filter(p ->
                                p.timeline().equals(start.timeline()) && p.at().equals(start.at()))
                        .findFirst()
                        .orElse(start);
    }

    private static Lineage stored(DataDirectory data) {
        try {
            return Lineage.parse(InputReader.stored(SideFile.LINEAGE.of(data.root())).strip());
        } catch (IOException e) {
            return Lineage.UNKNOWN;
        }
    }

    /// Saves the lineage of a running server that has been promoted at least once. This waits for
    /// the disk, so the probing thread does not call it.
    public void save() {
        RunLineage known = run;
        if (known == null || known.equals(saved) || known.lineage().timeline() == 1) {
            return;
        }
        Postmaster.Running running = instance.postmaster().find();
        if (running == null || running.fault() != null) {
            return;
        }
        saved = known;
        try {
            DurableFiles.write(
                    SideFile.LINEAGE.of(data.root()),
                    known.lineage() + "\n",
                    DurableFiles.permissionsIn(data.root()));
        } catch (IOException e) {
            saved = null;
            LOG.log(
                    System.Logger.Level.WARNING,
                    "Could not write {0}: {1}",
                    SideFile.LINEAGE.of(data.root()),
                    e.toString());
        }
    }
}
