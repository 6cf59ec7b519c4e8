package io.tamada.jdbc.internal;

import org.jspecify.annotations.Nullable;

/// The server that a session has logged in to.
///
/// @param started the server's start time, as its member reported it at the login; null if unknown
record Login(Candidate server, ServerFacts facts, @Nullable String started) {}
