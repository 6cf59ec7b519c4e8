package io.tamada.ha.model;

/// The file system of the WAL is nearly full: it has room for little more than the WAL up to the
/// next checkpoint.
///
/// @param neededFrom the oldest WAL position that the server would retain without the physical
///   slots that it reports
public record WalShortage(long freeBytes, Lsn neededFrom) {}
