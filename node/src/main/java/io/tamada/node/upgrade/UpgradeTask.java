package io.tamada.node.upgrade;

/// A step that runs in the background. Each can be repeated, except [#CONVERT].
enum UpgradeTask {
    PREPARE("creating the new cluster"),
    CATCH_UP("replaying the shutdown checkpoint"),
    PARK("stopping the old server"),
    CONVERT("running pg_upgrade"),
    LINK("copying the system catalogs"),
    SET_ASIDE("moving the old data aside for a clone"),
    SWAP("putting the new data in place"),
    SWITCH_KEYS("changing the keys in the DCS"),
    OPEN("starting the new primary"),
    JOIN("joining the upgraded cluster"),
    ANALYZE("rebuilding the planner statistics"),
    CLEAN_UP("deleting the old data"),
    STOP("stopping for the rollback"),
    REOPEN("starting the old version as the primary"),
    RESTORE("returning to the old version");

    private final String title;

    UpgradeTask(String title) {
        this.title = title;
    }

    String title() {
        return title;
    }

    /// Whether it must end when the leader lease does.
    boolean needsLease() {
        return this == SWITCH_KEYS || this == OPEN || this == REOPEN;
    }

    /// How a task has ended.
    ///
    /// @param text the problem, or advice after a success
    record Result(Kind kind, String text) {

        static final Result DONE = new Result(Kind.DONE, "");

        enum Kind {
            DONE,
            /// Another attempt would fail as well.
            FAILED,
            /// Another attempt may succeed.
            AGAIN
        }
    }
}
