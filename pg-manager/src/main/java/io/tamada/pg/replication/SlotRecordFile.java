package io.tamada.pg.replication;

import io.tamada.ha.model.ClusterSettings;
import io.tamada.ha.model.LocalPostgres;
import io.tamada.ha.port.SlotPlan;
import io.tamada.ha.port.SlotRecord;
import io.tamada.io.file.DurableFiles;
import io.tamada.pg.format.DataDirectory;
import io.tamada.pg.internal.PostgresText;
import io.tamada.pg.internal.SideFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.time.Instant;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Keeps the [SlotRecord] in the data directory, so that it survives a restart of the agent and the
/// loss of the DCS. Each line has a kind and the name of a slot.
///
/// A record that cannot be written still applies, because dropping a slot may be what frees the
/// disk.
final class SlotRecordFile {

    private static final System.Logger LOG = System.getLogger(SlotRecordFile.class.getName());

    private static final String MANAGED = "managed ";
    private static final String OF_PRIMARY = "primary ";
    private static final String EXISTED = "existed ";

    private final DataDirectory data;

    private volatile SlotRecord record = SlotRecord.EMPTY;
    private volatile Set<String> probed = Set.of();
    private volatile @Nullable ClusterSettings settings;
    private SlotRecord stored = SlotRecord.EMPTY;
    private boolean failing;

    /// Whether the server was seen as a stopped primary since it was last seen running. Its slots
    /// may then be missing from the record, because they are new or another agent has stopped the
    /// server.
    private boolean stoppedAsPrimary;

    /// The start time of the server for which the file was read. The file is read again after each
    /// start, because a clone or a rewind replaces it.
    private @Nullable Instant readFor;

    SlotRecordFile(DataDirectory data) {
        this.data = data;
    }

    SlotRecord current() {
        return record;
    }

    /// Returns the slots that the last probe found. A plan has taken only these into account.
    Set<String> probed() {
        return probed;
    }

    /// Sets the dynamic configuration. Until the first call, no slot is removed from the record.
    void configured(ClusterSettings cluster) {
        settings = cluster;
    }

    /// Called after each probe.
    ///
    /// @param ofNewCluster the permanent slots of a cluster that is being bootstrapped. If the
    ///   bootstrap restores a member's backup, they are recorded as having existed, because the
    ///   backup may be older than a slot
    synchronized void update(LocalPostgres seen, Set<String> ofNewCluster) {
        LocalPostgres.Server server = seen.running();
        if (server == null) {
            stoppedAsPrimary |= seen instanceof LocalPostgres.Stopped && !data.hasRecoverySignal();
            return;
        }

        probed = Set.copyOf(server.slots().keySet());
        if (!server.postmasterStart().equals(readFor)) {
            try {
                stored = read();
                record = stored;
                readFor = server.postmasterStart();
            } catch (IOException e) {
                failed(e);
            }
        }
        boolean restored =
                !ofNewCluster.isEmpty()
                        && Files.exists(SideFile.RESTORED_DYNAMIC_COPY.of(data.root()));
        record =
                new SlotRecord(
                        record.managed(),
                        stoppedAsPrimary ? union(record.ofPrimary(), probed) : record.ofPrimary(),
                        restored ? union(record.existed(), ofNewCluster) : record.existed());
        stoppedAsPrimary = false;
        ClusterSettings cluster = settings;
        if (cluster != null) {
            store(record.seen(seen, cluster));
        }
    }

    private static Set<String> union(Set<String> some, Set<String> more) {
        return Stream.concat(some.stream(), more.stream()).collect(Collectors.toSet());
    }

    /// Called before the plan is carried out. The next probe writes the file, without the slots
    /// that could not be created.
    synchronized void planned(SlotPlan plan) {
        record = record.planned(plan);
    }

    private SlotRecord read() throws IOException {
        try {
            List<String> lines = PostgresText.read(SideFile.SLOT_RECORD.of(data.root())).lines();
            return new SlotRecord(
                    names(lines, MANAGED), names(lines, OF_PRIMARY), names(lines, EXISTED));
        } catch (NoSuchFileException _) {
            return SlotRecord.EMPTY;
        }
    }

    private static Set<String> names(List<String> lines, String kind) {
        return lines.stream()
                .filter(line -> line.startsWith(kind))
                .map(line -> line.substring(kind.length()))
                .collect(Collectors.toSet());
    }

    private void store(SlotRecord next) {
        record = next;
        if (readFor == null || next.equals(stored)) {
            return;
        }
        try {
            DurableFiles.write(
                    SideFile.SLOT_RECORD.of(data.root()),
                    lines(MANAGED, next.managed())
                            + lines(OF_PRIMARY, next.ofPrimary())
                            + lines(EXISTED, next.existed()),
                    DurableFiles.permissionsIn(data.root()));
            stored = next;
            failing = false;
        } catch (IOException e) {
            failed(e);
        }
    }

    private static String lines(String kind, Set<String> names) {
        return names.stream()
                .sorted()
                .map(name -> kind + name + "\n")
                .collect(Collectors.joining());
    }

    private void failed(IOException e) {
        if (!failing) {
            LOG.log(
                    System.Logger.Level.WARNING,
                    "Could not use {0}: {1}",
                    SideFile.SLOT_RECORD.of(data.root()),
                    e.toString());
        }
        failing = true;
    }
}
