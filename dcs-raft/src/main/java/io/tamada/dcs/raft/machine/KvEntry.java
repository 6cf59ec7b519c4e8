package io.tamada.dcs.raft.machine;

/// A key in the replicated state.
///
/// @param session the owning session; zero for none
public record KvEntry(String key, String value, long revision, long session) {}
