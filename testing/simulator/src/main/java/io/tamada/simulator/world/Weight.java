package io.tamada.simulator.world;

/// What makes a database busy. Without it, replay takes no time and no checkpoint removes WAL.
///
/// @param replayNanosPerByte the time of replay and of crash recovery
/// @param checkpointBytes the WAL between two redo points. A checkpoint is spread over nine tenths
///   of that
/// @param diskBytes the room for WAL on each host
public record Weight(long replayNanosPerByte, long checkpointBytes, long diskBytes) {
    /// Returns the redo point of the last such checkpoint whose record lies before the position.
    long redoAt(long position) {
        return Math.floorDiv(position - checkpointBytes * 9 / 10, checkpointBytes)
                * checkpointBytes;
    }
}
