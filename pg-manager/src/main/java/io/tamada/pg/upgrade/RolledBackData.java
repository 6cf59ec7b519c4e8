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
record RolledBackData(WorkFile work, DataStore store) {
    private static final System.Logger LOG = System.getLogger(RolledBackData.class.getName());
    private static final String CANCELLED = "the rollback is cancelled";

    /// The copies are numbered, because an upgrade that was resumed can be rolled back again.
    private static String name(String id, int number) {
        return number == 1 ? id : id + "-" + number;
    }

    private static int count(Volume data, String id) {
        int count = 0;
        while (UpgradeFileOperations.exists(data.keptData(name(id, count + 1)))) {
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
        Map<String, Path> links = new TreeMap<>(new DataDirectory(data.keptData(name)).links());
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
        for (Map.Entry<String, Path> link : new DataDirectory(data.newData()).links().entrySet()) {
            Path location = link.getValue();
            if (link.getKey().matches("pg_tblspc/\\d+") && !location.toString().endsWith(id)) {
                Path aside = Volume.at(location).keptData(id);
                if (Swap.moveOutOfTablespace(store, location, work.to().version(), aside)) {
                    UpgradeFileOperations.link(data.newData().resolve(link.getKey()), aside);
                }
            }
        }
        Volume wal = work.wal();
        if (wal != null) {
            Swap.pointWal(data.newData(), wal.keptData(id));
            store.move(wal.newData(), wal.keptData(id), Swap.BACK);
        }
        store.move(data.newData(), data.keptData(id), Swap.BACK);
        LOG.log(System.Logger.Level.WARNING, "The upgraded data is kept in {0}", data.keptData(id));
    }

    /// Moves the kept data back into the work directories, ready for the swap.
    void bringBack() throws IOException {
        for (Volume volume : work.volumes()) {
            UpgradeFileOperations.create(volume.workDirectory(), volume.path());
            store.move(volume.keptData(work.keptAs()), volume.newData(), CANCELLED);
        }
        for (Volume tablespace : work.tablespaces()) {
            Path aside = tablespace.keptData(work.keptAs());
            UpgradeFileOperations.moveInto(
                    store, DataDirectory.entries(aside), tablespace.path(), aside, CANCELLED);
            Files.deleteIfExists(aside);
        }
        for (Map.Entry<String, Path> link : work.links().entrySet()) {
            UpgradeFileOperations.link(
                    work.data().newData().resolve(link.getKey()), link.getValue());
        }
        work.recordNewData(new DataDirectory(work.data().newData()).systemId(), "");
        work.enter(Stage.SWAPPING);
    }
}
