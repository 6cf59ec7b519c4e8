package io.tamada.ctl.terminal;

import io.tamada.ctl.Ctl;

/// The prompts whose wording depends on the name by which the tool was started. Playbooks wait for
/// the exact prompts of `patronictl` before they answer.
public enum Prompt {
    REMOVE_NAME(
            "Type the name of the cluster to remove", "Please confirm the cluster name to remove"),
    REMOVE_CONSENT(
            "All DCS keys of %s will be deleted. Type \"%s\" to continue",
            "You are about to remove all information in DCS for %s, please type: \"%s\""),
    REMOVE_LEADER(
            "The cluster has a leader. Type its name to continue",
            "This cluster currently is healthy. Please specify the leader name to continue"),
    RESTART_TIME(
            "When should the restart happen (for example %s)",
            "When should the restart take place (e.g. %s) "),
    RESTART_VERSION(
            "Restart if the PostgreSQL version is older than (for example 17.2)",
            "Restart if the PostgreSQL version is less than provided (e.g. 9.5.2) "),
    /// Takes the members, and the time with a `T` and with a space.
    RESTART_LATER(
            "Are you sure you want to schedule restart of members %1$s at %2$s?",
            "Are you sure you want to schedule restart of members %1$s at %3$s?"),
    RESTART_LATER_IF_PENDING(
            "Are you sure you want to schedule restart of members %s at %s (pending restarts are checked at that time)?",
            "The nodes needing a restart will be identified at the scheduled time, and might be different from the ones showing pending restart right now. Is this fine?"),
    FLUSH(
            "Are you sure you want to flush scheduled restarts of members %s?",
            "Are you sure you want to flush members %s?"),
    CANCEL_TASK(
            "Do you want to cancel it and reinitialize %s anyway?",
            "Do you want to cancel it and reinitialize anyway?"),
    SWITCHOVER_TIME(
            "When should the switchover happen (for example %s)",
            "When should the switchover take place (e.g. %s ) "),
    /// Takes the cluster, the time and the leader.
    SWITCHOVER_LATER(
            "Are you sure you want to schedule at %2$s the switchover cluster %1$s, demoting current leader %3$s?",
            "Are you sure you want to schedule switchover of cluster %1$s at %2$s, demoting current leader %3$s?"),
    ASYNCHRONOUS_CANDIDATE(
            "Are you sure you want to failover to the asynchronous node %s? Acknowledged commits may be lost.",
            "Are you sure you want to failover to the asynchronous node %s?"),
    /// Takes the verb and the cluster.
    CLUSTER_ROLE(
            "Are you sure you want to %s cluster %s?", "Are you sure you want to %s %s cluster?");

    private final String tamadactlText;
    private final String patronictlText;

    Prompt(String own, String patronis) {
        this.tamadactlText = own;
        this.patronictlText = patronis;
    }

    public String text(Ctl ctl, Object... values) {
        return (ctl.asPatronictl() ? patronictlText : tamadactlText).formatted(values);
    }
}
