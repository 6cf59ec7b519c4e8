package io.tamada.simulator.world;

/// How the replication connections of a world behave.
///
/// @param nanosPerByte the WAL transfer time
/// @param retryNanos the interval at which a disconnected standby tries to connect
/// @param timeoutNanos after which either end closes an interrupted connection
/// @param replayNanos how long a standby that starts may replay its own WAL
/// @param segmentBytes `wal_segment_size`
public record Streaming(
        long nanosPerByte,
        long retryNanos,
        long timeoutNanos,
        long replayNanos,
        long segmentBytes) {
    /// Returns where a stream begins that is requested for this position.
    long segmentStart(long position) {
        return position - position % segmentBytes;
    }
}
