package io.tamada.jdbc.internal;

import org.jspecify.annotations.Nullable;

/// Where a session has logged in.
///
/// @param started the server's start time, as its member reported it then; null if unknown
record Login(Candidate server, ServerFacts facts, @Nullable String started) {}
