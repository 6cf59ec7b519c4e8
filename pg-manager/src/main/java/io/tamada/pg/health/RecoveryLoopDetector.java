package io.tamada.pg.health;

import org.jspecify.annotations.Nullable;

/// Distinguishes a recovery that makes progress from one that is in a loop. Both use the CPU and
/// the disk: the postmaster restarts recovery after each crash, and a standby that lacks WAL keeps
/// reading its last segment and running `restore_command`.
final class RecoveryLoopDetector {
    /// How often recovery may start without making progress. A task may start the server twice, and
    /// a single crash need not recur.
    private static final int STARTS_MAX = 3;

    private static final int WAITS_MAX = 2;

    private String furthest = "";
    private long process;
    private int starts;
    private int waits;

    /// Records a sample of the startup process.
    ///
    /// @param file the segment that it works on; null if there is none
    /// @param waitsForWal whether it belongs to a standby, and sleeps
    void sample(long pid, @Nullable String file, boolean waitsForWal) {
        // A standby tries the same segment on several timelines.
        String segment = file == null ? "" : file.substring(8);
        if (segment.compareTo(furthest) > 0) {
            furthest = segment;
            starts = 1;
            waits = 0;
        } else if (pid != process) {
            starts++;
            waits = 0;
        } else if (waitsForWal) {
            waits++;
        }
        process = pid;
    }

    boolean isLooping() {
        return starts > STARTS_MAX || waits > WAITS_MAX;
    }
}
