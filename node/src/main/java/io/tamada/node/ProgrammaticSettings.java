package io.tamada.node;

import io.tamada.ha.model.ConfigDocument;

/// The settings that an application has passed to a node through the Java API.
///
/// @param given the settings of the builder, or of the last reload with a map
/// @param reloaded single values that were reloaded since; they override all other sources
record ProgrammaticSettings(ConfigDocument given, ConfigDocument reloaded) {}
