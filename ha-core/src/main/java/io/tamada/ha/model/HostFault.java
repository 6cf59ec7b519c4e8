package io.tamada.ha.model;

import java.time.Duration;

/// The host keeps the agent from running a program or using a file, as under load, with a full disk
/// or during an update. This is no evidence about the data.
///
/// @param problem what failed, with the real error
/// @param elapsed the time since the first of the consecutive failures
public record HostFault(String problem, Duration elapsed) {}
