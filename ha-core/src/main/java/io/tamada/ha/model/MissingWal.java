package io.tamada.ha.model;

import java.time.Duration;

/// WAL that a standby needs has been removed from its upstream, so streaming cannot resume.
///
/// @param problem a message for operators that says what is missing and where
/// @param archive whether the standby also reads an archive, which may still have the WAL
/// @param elapsed the time since this was first detected
public record MissingWal(String problem, boolean archive, Duration elapsed) {}
