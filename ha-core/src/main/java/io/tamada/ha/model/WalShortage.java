package io.tamada.ha.model;

/// The disk for WAL has room for little more than the next checkpoint.
///
/// @param neededFrom the oldest WAL that the server keeps for anything but the physical slots in
///   its status
public record WalShortage(long freeBytes, Lsn neededFrom) {}
