package io.tamada.client;

/// The result of the members' checks before a major upgrade.
public final class UpgradeCheck {
    private final UpgradePlan plan;
    private final boolean schemaErrors;

    UpgradeCheck(UpgradePlan plan, boolean schemaErrors) {
        this.plan = plan;
        this.schemaErrors = schemaErrors;
    }

    /// Returns what the upgrade would do, and the problems that prevent it.
    public UpgradePlan plan() {
        return plan;
    }

    /// Returns whether a trial restore of the schema on the new version has failed. That is only a
    /// warning in the plan, but the upgrade would probably stop the primary and then roll back.
    public boolean hasSchemaErrors() {
        return schemaErrors;
    }

    @Override
    public String toString() {
        return "UpgradeCheck[plan=%s, schemaErrors=%s]".formatted(plan, schemaErrors);
    }
}
