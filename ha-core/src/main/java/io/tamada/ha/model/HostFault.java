package io.tamada.ha.model;

import java.time.Duration;

/// A failure of the host that keeps the agent from running a program or using a file, for example
/// under load, with a full disk or during a package update. It does not mean that the data is
/// damaged.
///
/// @param problem what failed, with the real error
/// @param elapsed the time since the first of the consecutive failures
public record HostFault(String problem, Duration elapsed) {}
