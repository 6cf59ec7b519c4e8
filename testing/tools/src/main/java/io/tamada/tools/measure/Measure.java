package io.tamada.tools.measure;

/// The rows of the table, in order.
@SuppressWarnings("ImmutableEnumChecker") // A budget's function has no state.
enum Measure {
    BUSY_SWITCHOVER("switchover", "s", Budget.ratioAtMost(0.4, "0.4")),
    BUSY_AGENT_STOPPED("primary's agent stopped", "s", Budget.ratioAtMost(1 / 4.0, "1/4")),
    BUSY_RESTART("primary restarted", "s", Budget.ratioAtMost(1, "1")),
    BUSY_BACKEND_KILLED(
            "backend killed, both with `primary_start_timeout: 0`",
            "s",
            Budget.ratioAtMost(0.4, "0.4")),
    BUSY_BACKEND_SETTLED("… until all stream", "s", Budget.ratioAtMost(1, "1")),
    BUSY_HOST_LOST("primary's host lost", "s", Budget.atMost(6, "`ttl` + 1 s")),
    BUSY_REJOINED("that host started again, until all stream", "s", Budget.ratioAtMost(1, "1")),
    BUSY_LOST("acknowledged rows lost", "rows", Budget.atMost(0, "0")),
    SWITCHOVER("switchover: write gap", "s", Budget.ratioAtMost(1 / 4.0, "1/4")),
    LOADED_SWITCHOVER(
            "switchover under pgbench, 1 GB of buffers: write gap",
            "s",
            Budget.ratioAtMost(1 / 4.0, "1/4")),
    SWITCHOVER_SETTLED(
            "switchover: until all stream and `/cluster` shows it",
            "s",
            Budget.ratioAtMost(1 / 2.0, "1/2")),
    POSTMASTER_KILLED("postmaster killed: write gap", "s", Budget.ratioAtMost(1 / 20.0, "1/20")),
    AGENT_STOPPED("agent stopped (SIGTERM): write gap", "s"),
    POOLED_SWITCHOVER("switchover: longest client delay through PgBouncer", "s"),
    POOLED_SWITCHOVER_EXTRA(
            "… beyond the write gap of that switchover", "s", Budget.atMost(0.3, "0.3 s")),
    POOLED_STOP("agent stopped: longest client delay through PgBouncer", "s"),
    POOLED_STOP_EXTRA("… beyond the write gap of that stop", "s", Budget.atMost(0.3, "0.3 s")),
    POOLED_ERRORS("client errors through PgBouncer", "", Budget.atMost(0, "0")),
    AGENT_RESTARTED("agent killed and restarted: until `GET /primary` succeeds", "s"),
    HOST_LOST(
            "host lost just after a lease renewal: write gap",
            "s",
            Budget.atMost(30.5, "`ttl` + 0.5 s")),
    MEMBER_FROZEN(
            "the same when the host does not respond: write gap",
            "s",
            Budget.atMost(30.5, "`ttl` + 0.5 s")),
    THAWED_LOST("… acknowledged rows lost, including after it resumes", "rows"),
    REJOINED(
            "lost host restarted: until it streams and `/cluster` shows it",
            "s",
            Budget.ratioAtMost(0.8, "0.8")),
    AGENT_FROZEN("agent frozen: write gap", "s"),
    FROZEN_OVERLAP("… time with two writable servers", "s", Budget.atMost(0, "0 s")),
    FROZEN_LOST("… acknowledged rows lost", "rows", Budget.atMost(0, "0")),
    OTHERS_LOST("acknowledged rows lost in all other scenarios", "rows"),
    STANDBY_LOST(
            "synchronous mode, write gap: the synchronous standby's host is lost",
            "s",
            Budget.atMost(4, "4 s")),
    STANDBY_CRASHED("… its processes crash", "s", Budget.atMost(2, "2 s")),
    STANDBY_STALLED("… it stops writing WAL", "s", Budget.atMost(4, "4 s")),
    PRIMARY_LOST("… the primary's host is lost", "s", Budget.atMost(31, "`ttl` + 1 s")),
    SYNCHRONOUS_LOST("… acknowledged rows lost", "rows", Budget.atMost(0, "0")),
    QUORUM_PRIMARY_LOST(
            "quorum mode at `ttl` 5 (Patroni: 20), write gap: the primary's host is lost",
            "s",
            Budget.atMost(6, "`ttl` + 1 s")),
    QUORUM_BOTH_LOST("… when it also led the DCS", "s", Budget.atMost(6, "`ttl` + 1 s")),
    QUORUM_STANDBY_LOST("… a standby's host that led the DCS is lost", "s"),
    QUORUM_AGENT_KILLED("… the primary's agent is killed and restarted", "s"),
    QUORUM_LOST("… acknowledged rows lost", "rows", Budget.atMost(0, "0")),
    STORE_GONE("DCS frozen for 40 s, with `failsafe_mode`: write gap", "s"),
    STREAMING("first start: until two standbys stream", "s"),
    ENGINE_MARGIN("last write before lease expiry: primary cut off from etcd", "s"),
    GUARD_MARGIN("… agent frozen", "s"),
    WATCHDOG_MARGIN("… agent frozen, with a watchdog and no lease guard", "s"),
    LEADER_MEMORY("idle leader's agent: resident memory", "MiB", Budget.atMost(107, "107 MiB")),
    REPLICA_MEMORY("idle replica's agent: resident memory", "MiB"),
    LEADER_TIME("idle leader's agent: CPU time per minute", "ms", Budget.ratioAtMost(4, "4")),
    REPLICA_TIME("idle replica's agent: CPU time per minute", "ms"),
    STORE_REQUESTS("DCS requests per minute, three idle members", "", Budget.ratioAtMost(1, "1")),
    REST_RATE("`GET /primary` per second, 64 connections", "", Budget.ratioAtLeast(15)),
    REST_SLOWEST("… 99th percentile latency", "ms");

    private final String text;
    private final String unit;
    private final Budget budget;

    Measure(String text, String unit) {
        this(text, unit, Budget.NONE);
    }

    Measure(String text, String unit, Budget budget) {
        this.budget = budget;
        this.text = text;
        this.unit = unit;
    }

    Budget budget() {
        return budget;
    }

    String text() {
        return text;
    }

    /// Formats a value with its unit and a suitable precision. A margin is infinite if nothing
    /// stops the server.
    String show(double value) {
        if (Double.isInfinite(value)) {
            return "unfenced";
        }
        String number =
                unit.equals("s") && value < 10
                        ? "%.2f"
                        : unit.equals("s") || unit.equals("ms") ? "%.1f" : "%,.0f";
        return (number.formatted(value) + " " + unit).strip();
    }
}
