package io.tamada.client;

/// The result of the members' checks before a major upgrade.
///
/// @param plan what the upgrade would do, and the problems that prevent it
/// @param hasSchemaErrors whether a trial restore of the schema on the new version has failed. That
///   is only a warning in the plan, but the upgrade would probably stop the primary and then roll
///   back.
public record UpgradeCheck(UpgradePlan plan, boolean hasSchemaErrors) {}
