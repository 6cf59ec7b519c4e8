package io.tamada.pg.upgrade;

import io.tamada.ha.upgrade.Stage;
import io.tamada.pg.data.DataStore;
import io.tamada.pg.format.DataDirectory;
import io.tamada.pg.internal.SideFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;

/// The upgraded data that is kept after a rollback, beside each of the data's directories.
record KeptData(WorkFile work, DataStore store) {
    private static final System.Logger LOG = System.getLogger(KeptData.class.getName());
    private static final String CANCELLED = "the rollback is cancelled";

    /// The copies are numbered, because an upgrade that was resumed can be rolled back again.
    private static String name(String id, int number) {
        return number == 1 ? id : id + "-" + number;
    }

    private static int count(Volume data, String id) {
        int count = 0;
        while (Trees.exists(data.kept(name(id, count + 1)))) {
            count++;
        }
        return count;
    }

    static String freeName(Volume data, String id) {
        return name(id, count(data, id) + 1);
    }

    /// Returns the name of the latest copy, which may not exist.
    static String latestName(Volume data, String id) {
        return name(id, Math.max(1, count(data, id)));
    }

    /// Returns where the WAL and the tablespaces of a copy were.
    static Map<String, Path> formerLinks(Volume data, String name) throws IOException {
        Map<String, Path> links = new TreeMap<>(new DataDirectory(data.kept(name)).links());
        links.replaceAll((_, target) ->
                Path.of(
                        target.toString()
                                .replaceFirst(
                                        Pattern.quote(SideFile.ROLLED_BACK.fileName(name)) + "$",
                                        "")));
        return links;
    }

    /// Moves the new data out of the work directories.
    void keep() throws IOException {
        Volume data = work.data();
        String id = work.keptAs();
        for (Map.Entry<String, Path> link : new DataDirectory(data.next()).links().entrySet()) {
            Path location = link.getValue();
            if (link.getKey().matches("pg_tblspc/\\d+") && !location.toString().endsWith(id)) {
                Path aside = Volume.at(location).kept(id);
                if (Swap.vacate(store, location, work.to().version(), aside)) {
                    Trees.link(data.next().resolve(link.getKey()), aside);
                }
            }
        }
        Volume wal = work.wal();
        if (wal != null) {
            Swap.pointWal(data.next(), wal.kept(id));
            store.move(wal.next(), wal.kept(id), Swap.BACK);
        }
        store.move(data.next(), data.kept(id), Swap.BACK);
        LOG.log(System.Logger.Level.WARNING, "The upgraded data is kept in {0}", data.kept(id));
    }

    /// Moves the kept data back into the work directories, ready for the swap.
    void bringBack() throws IOException {
        for (Volume volume : work.volumes()) {
            Trees.create(volume.work(), volume.path());
            store.move(volume.kept(work.keptAs()), volume.next(), CANCELLED);
        }
        for (Volume tablespace : work.tablespaces()) {
            Path aside = tablespace.kept(work.keptAs());
            Trees.moveInto(
                    store, DataDirectory.entries(aside), tablespace.path(), aside, CANCELLED);
            Files.deleteIfExists(aside);
        }
        for (Map.Entry<String, Path> link : work.links().entrySet()) {
            Trees.link(work.data().next().resolve(link.getKey()), link.getValue());
        }
        work.built(new DataDirectory(work.data().next()).systemId(), "");
        work.enter(Stage.SWAPPING);
    }
}
