package io.tamada.client;

import java.util.Optional;

/// The versions that a member reports.
///
/// @param patroni the version of Patroni that the member runs, or is compatible with
/// @param tamada empty for a Patroni member
/// @param postgres a version such as `17.2`; empty if the server does not respond
public record MemberVersions(String patroni, Optional<String> tamada, Optional<String> postgres) {}
