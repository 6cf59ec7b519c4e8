package io.tamada.client;

/// Why an operation ended as it did. Later releases may add reasons, so keep a `default` branch.
public enum Reason {
    /// The operation succeeded.
    OK(false),
    /// The cluster was already in the requested state.
    ALREADY_DONE(false),
    /// An argument is invalid.
    INVALID_REQUEST(false),
    /// The new dynamic configuration is invalid, or a member's PostgreSQL rejects it.
    INVALID_CONFIG(false),
    /// A member does not accept this client's password, certificate or address.
    ACCESS_DENIED(false),
    /// A member runs Patroni, or a release that does not support the operation.
    UNSUPPORTED(false),
    /// The DCS has no cluster of this name, or no such Citus group.
    NO_SUCH_CLUSTER(false),
    /// The member is not in the DCS.
    NO_SUCH_MEMBER(false),
    /// The member has another scheduled restart.
    ALREADY_SCHEDULED(false),
    /// The operation is not possible while the cluster is paused.
    PAUSED(false),
    /// The operation is not possible on the leader. Switch over first.
    IS_LEADER(false),
    /// The member must be stopped first.
    MEMBER_RUNNING(false),
    /// Commits or the majority of the embedded DCS depend on the member. Add another one first.
    MEMBER_NEEDED(false),
    /// The state of the cluster forbids the operation for another reason, which will not go away by
    /// itself.
    INVALID_STATE(false),
    /// The DCS refused a write, for example because of a quota or its permissions.
    DCS_REJECTED(false),
    /// The operation was attempted, and failed.
    FAILED(false),
    /// Somebody else has changed the same setting, or the leader has changed.
    CONFLICT(true),
    /// The cluster has no leader, or the leader does not respond.
    NO_LEADER(true),
    /// None of the requested candidates can be promoted now.
    NO_CANDIDATE(true),
    /// Another operation is in progress.
    BUSY(true),
    /// It is too early: a member is down, is starting or has not caught up.
    NOT_READY(true),
    /// A member could not be reached, or did not respond.
    UNREACHABLE(true),
    /// The DCS did not respond to this client or to a member.
    DCS_UNAVAILABLE(true),
    /// A wait timed out, or the call's timeout has passed.
    TIMED_OUT(true);

    private final boolean isTransient;

    Reason(boolean isTransient) {
        this.isTransient = isTransient;
    }

    /// Returns whether the cause may go away by itself. To decide on a retry, use
    /// [OperationResult#isRetriable()], which also considers what has been changed.
    public boolean isTransient() {
        return isTransient;
    }
}
