package io.tamada.ha.upgrade;

/// The kinds of [UpgradeStep]. Each can be repeated, except [#CONVERT], and has its data on disk
/// when it succeeds.
public enum UpgradeTask {
    PREPARE("creating the new cluster"),
    PARK("recording the shutdown checkpoint"),
    CONVERT("running pg_upgrade"),
    LINK("copying the system catalogs"),
    SET_ASIDE("moving the old data aside for a clone"),
    SWAP("putting the new data in place"),
    ANNOUNCE("preparing the archive"),
    JOIN("joining the upgraded cluster"),
    /// The note of its result is the WAL position after the commit.
    COMMIT("committing a first transaction"),
    FREE("freeing the space of the old WAL"),
    /// The note of its result is advice for the operator.
    ANALYZE("rebuilding the planner statistics"),
    CLEAN_UP("deleting the old data"),
    DISCARD("deleting the work directory"),
    RESTORE("returning to the old version"),
    RECOVER("bringing the upgraded data back"),
    FORGET("forgetting the upgrade of a removed cluster");

    private final String title;

    UpgradeTask(String title) {
        this.title = title;
    }

    public String title() {
        return title;
    }

    /// Whether the server may run meanwhile, under the failover rules.
    public boolean isBackground() {
        return switch (this) {
            case PREPARE, COMMIT, FREE, ANALYZE, CLEAN_UP, DISCARD -> true;
            default -> false;
        };
    }

    /// Whether it replaces the data or the programs, so that no server may run or be probed.
    public boolean replacesData() {
        return switch (this) {
            case CONVERT, LINK, SET_ASIDE, SWAP, RESTORE, RECOVER, FORGET -> true;
            default -> false;
        };
    }
}
