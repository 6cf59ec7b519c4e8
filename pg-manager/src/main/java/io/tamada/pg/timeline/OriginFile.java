package io.tamada.pg.timeline;

import io.tamada.ha.model.Lineage;
import io.tamada.ha.model.TimelineOrigin;
import io.tamada.io.file.DurableFiles;
import io.tamada.io.file.InputReader;
import io.tamada.pg.format.DataDirectory;
import io.tamada.pg.internal.SideFile;
import io.tamada.pg.os.Background;
import io.tamada.pg.os.Job;
import io.tamada.pg.os.JobKind;
import io.tamada.pg.server.PgInstance;
import java.io.IOException;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/// Keeps the [TimelineOrigin] in the data directory, as one line such as `authorized
/// 2@0/3000148#8516`. Base backups and `pg_rewind` copy it together with the data that it
/// describes.
public final class OriginFile {

    private static final System.Logger LOG = System.getLogger(OriginFile.class.getName());

    private static final String AUTHORIZED = "authorized ";
    private static final String UNAUTHORIZED = "unauthorized ";

    private final DataDirectory data;
    private final PgInstance instance;
    private final AtomicReference<@Nullable TimelineOrigin> unsaved = new AtomicReference<>();
    private volatile @Nullable TimelineOrigin current;
    private final Job job;
    private boolean failing;

    public OriginFile(Background background, PgInstance instance) {
        this.instance = instance;
        data = instance.data();
        job = background.job(JobKind.TIMELINE_ORIGIN);
    }

    public @Nullable TimelineOrigin current() {
        return current;
    }

    /// Reads the file again, because the data may have been replaced.
    public void refresh() {
        TimelineOrigin waiting = unsaved.get();
        current = waiting != null ? waiting : read(data);
    }

    public static @Nullable TimelineOrigin read(DataDirectory data) {
        try {
            String line = InputReader.stored(SideFile.ORIGIN.of(data.root())).strip();
            Lineage named = Lineage.parse(line.substring(line.indexOf(' ') + 1));
            return named.isKnown() && (line.startsWith(AUTHORIZED) || line.startsWith(UNAUTHORIZED))
                    ? new TimelineOrigin(named.promotions().getLast(), line.startsWith(AUTHORIZED))
                    : null;
        } catch (IOException e) {
            return null;
        }
    }

    /// Writes in the background, so that the HA cycle does not wait for the disk.
    public void store(TimelineOrigin origin) {
        unsaved.set(origin);
        current = origin;
        job.request(this::flush);
    }

    /// Writes the pending origin, if there is one. After a failure, the engine finds the old
    /// content and stores the origin again.
    public synchronized void flush() {
        TimelineOrigin origin = unsaved.get();
        if (origin == null) {
            return;
        }
        try {
            if (data.hasData() && instance.postmaster().fault().isEmpty()) {
                DurableFiles.write(
                        SideFile.ORIGIN.of(data.root()),
                        (origin.authorized() ? AUTHORIZED : UNAUTHORIZED)
                                + origin.promotion()
                                + "\n",
                        DurableFiles.permissionsIn(data.root()));
            }
            failing = false;
        } catch (IOException e) {
            LOG.log(
                    failing ? System.Logger.Level.DEBUG : System.Logger.Level.WARNING,
                    "Could not write {0}: {1}",
                    SideFile.ORIGIN.of(data.root()),
                    e.toString());
            failing = true;
        } finally {
            unsaved.compareAndSet(origin, null);
        }
    }
}
