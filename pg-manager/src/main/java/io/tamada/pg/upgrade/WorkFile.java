package io.tamada.pg.upgrade;

import io.tamada.ha.model.SystemId;
import io.tamada.ha.upgrade.LocalState;
import io.tamada.ha.upgrade.Stage;
import io.tamada.ha.upgrade.UpgradeRecord.Checkpoint;
import io.tamada.ha.upgrade.UpgradeRecord.Plan;
import io.tamada.ha.upgrade.UpgradeRecord.Programs;
import io.tamada.io.file.DurableFiles;
import io.tamada.io.file.InputReader;
import io.tamada.pg.action.Action;
import io.tamada.pg.data.DataStore;
import io.tamada.pg.format.DataDirectory;
import java.io.IOException;
import java.io.StringReader;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Properties;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// The durable record of this member's upgrade steps, in `DATA_DIR.upgrade/state`. Each stage is
/// recorded before it changes anything.
final class WorkFile {

    private static final String LINK = "link.";
    private static final String WAL = "pg_wal";
    private static final String ENDED = "the upgrade has ended on this member";

    private final Volume data;
    private final Properties values;

    private WorkFile(Volume data, Properties values) {
        this.data = data;
        this.values = values;
    }

    private static Path path(Volume data) {
        return data.workDirectory().resolve("state");
    }

    /// Returns null if there is no record.
    static @Nullable WorkFile read(Volume data) throws IOException {
        if (!Files.exists(path(data))) {
            return null;
        }
        Properties values = new Properties();
        values.load(new StringReader(InputReader.stored(path(data))));
        return new WorkFile(data, values);
    }

    /// Describes the data directory as it is now. Nothing is written until [#enter].
    static WorkFile of(Volume data, Plan plan, String oldBinDir) throws IOException {
        return of(data, plan, oldBinDir, new DataDirectory(data.path()).links());
    }

    /// Describes data that has the given WAL and tablespace links. Nothing is written until
    /// [#enter].
    static WorkFile of(Volume data, Plan plan, String oldBinDir, Map<String, Path> links) {
        Properties values = new Properties();
        values.setProperty("id", plan.id());
        values.setProperty("stage", Stage.NONE.name());
        values.setProperty("old_system_id", plan.oldId().value());
        values.setProperty("old_version", Integer.toString(plan.from().version()));
        values.setProperty("old_bin_dir", oldBinDir);
        values.setProperty("new_version", Integer.toString(plan.to().version()));
        values.setProperty("new_bin_dir", plan.to().binDir());
        links.forEach((name, target) -> values.setProperty(LINK + name, target.toString()));
        return new WorkFile(data, values);
    }

    /// Records the stage, and returns when it and all values are on disk.
    void enter(Stage stage) throws IOException {
        values.setProperty("stage", stage.name());
        StringWriter text = new StringWriter();
        values.store(text, "Major upgrade of " + data.path() + " by Tamada.");
        UpgradeFileOperations.create(data.workDirectory(), data.path());
        boolean _ = DurableFiles.write(path(data), text.toString(), DurableFiles.OWNER_ONLY);
    }

    /// Deletes the work directories. The record goes last, so that the deletion is completed after
    /// a crash.
    void remove(DataStore store) throws IOException {
        for (Volume volume : tablespaces()) {
            deleteWork(store, volume);
        }
        for (Volume volume : volumes()) {
            store.delete(
                    Action.DELETE_UPGRADE_WORK, ENDED, List.of(volume.newData(), volume.oldData()));
        }
        for (Volume volume : volumes().reversed()) {
            deleteWork(store, volume);
        }
    }

    private static void deleteWork(DataStore store, Volume volume) throws IOException {
        if (UpgradeFileOperations.exists(volume.workDirectory())) {
            store.delete(Action.DELETE_UPGRADE_WORK, ENDED, List.of(volume.workDirectory()));
            DurableFiles.sync(volume.workDirectory().resolveSibling("."));
        }
    }

    private String text(String name) {
        return values.getProperty(name, "");
    }

    private void set(String name, @Nullable Object value) {
        values.setProperty(name, Objects.toString(value, ""));
    }

    String id() {
        return text("id");
    }

    Stage stage() {
        return Stage.valueOf(text("stage"));
    }

    Programs from() {
        return new Programs(Integer.parseInt(text("old_version")), text("old_bin_dir"));
    }

    Programs to() {
        return new Programs(Integer.parseInt(text("new_version")), text("new_bin_dir"));
    }

    Volume data() {
        return data;
    }

    /// Returns the targets of `pg_wal` and `pg_tblspc/OID` in the old data.
    Map<String, Path> links() {
        Map<String, Path> links = new TreeMap<>();
        values.stringPropertyNames().stream()
                .filter(name -> name.startsWith(LINK))
                .forEach(name -> links.put(name.substring(LINK.length()), Path.of(text(name))));
        return links;
    }

    /// Returns null if the WAL is inside the data directory.
    @Nullable Volume wal() throws IOException {
        Path target = links().get(WAL);
        return target == null ? null : Volume.at(target);
    }

    /// Returns the directories that are replaced as a whole, the data directory first.
    List<Volume> volumes() throws IOException {
        Volume wal = wal();
        return wal == null ? List.of(data) : List.of(data, wal);
    }

    /// Returns the tablespace locations. Each version has its own subdirectory there.
    List<Volume> tablespaces() throws IOException {
        List<Volume> all = new ArrayList<>();
        for (Map.Entry<String, Path> link : links().entrySet()) {
            if (!link.getKey().equals(WAL)) {
                all.add(Volume.at(link.getValue()));
            }
        }
        return all;
    }

    /// The role that owns the system catalogs.
    String installUser() {
        return text("install_user");
    }

    void installUser(String name) {
        set("install_user", name);
    }

    @Nullable Checkpoint checkpoint() {
        return text("checkpoint").isEmpty() ? null : Checkpoint.parse(text("checkpoint"));
    }

    void checkpoint(@Nullable Checkpoint value) {
        set("checkpoint", value);
    }

    /// Describes the new data once it is complete.
    ///
    /// @param control a copy of its control file; empty for a directory that a clone will fill
    void recordNewData(@Nullable SystemId id, String control) {
        set("new_system_id", id);
        set("control", control);
    }

    boolean isLinked() {
        return !text("control").isEmpty();
    }

    /// Whether a server may have run on the new data. PostgreSQL changes the control file before it
    /// writes anything else.
    boolean isStarted() throws IOException {
        return stage() == Stage.JOINED
                || (stage() == Stage.SWAPPED
                        && !RawControl.of(data.path()).equals(text("control")));
    }

    /// Whether a rollback must keep the new data.
    boolean keepsNew() {
        return Boolean.parseBoolean(text("keep_new"));
    }

    void keepsNew(boolean value) {
        set("keep_new", value);
    }

    /// The name under which a rollback keeps the new data.
    String keptAs() {
        return values.getProperty("kept_as", id());
    }

    void keptAs(String name) {
        set("kept_as", name);
    }

    /// Whether the old primary archives its WAL, and so must have archived all of it when it has
    /// stopped. The WAL that `pg_upgrade` adds afterwards is not part of any backup.
    boolean archives() {
        return Boolean.parseBoolean(text("archives"));
    }

    void archives(boolean value) {
        set("archives", value);
    }

    SystemId oldId() {
        return new SystemId(text("old_system_id"));
    }

    @Nullable SystemId newId() {
        return text("new_system_id").isEmpty() ? null : new SystemId(text("new_system_id"));
    }

    LocalState.Work summary() throws IOException {
        return new LocalState.Work(
                id(), oldId(), newId(), stage(), checkpoint(), isLinked(), isStarted());
    }
}
