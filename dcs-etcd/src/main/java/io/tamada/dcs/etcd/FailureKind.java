package io.tamada.dcs.etcd;

import io.grpc.Status;
import java.util.Set;

/// Classifies a failed call. The codes are those of `rpctypes` in etcd's API.
enum FailureKind {

    /// Nothing was changed, and every server would respond the same way.
    DENIED,

    /// Nothing was changed, and another server may accept the request.
    CANNOT_SERVE,

    /// The request may have been applied.
    UNKNOWN;

    /// The errors that etcd returns before it proposes a request to Raft. They are matched by text
    /// because their codes differ between releases: a learner answers `UNAVAILABLE` in 3.4 and
    /// `FAILED_PRECONDITION` in 3.6.
    private static final Set<String> REJECTED =
            Set.of(
                    "etcdserver: rpc not supported for learner",
                    "etcdserver: not capable",
                    "etcdserver: no leader",
                    "etcdserver: not leader",
                    "etcdserver: too many requests");

    static FailureKind of(Status status) {
        String description = status.getDescription();
        if (description != null && REJECTED.contains(description)) {
            return CANNOT_SERVE;
        }
        return switch (status.getCode()) {
            // This code also stands for an HTTP 404 from another service that now uses the address.
            case UNIMPLEMENTED -> CANNOT_SERVE;
            case NOT_FOUND,
                    ALREADY_EXISTS,
                    INVALID_ARGUMENT,
                    FAILED_PRECONDITION,
                    OUT_OF_RANGE,
                    PERMISSION_DENIED,
                    UNAUTHENTICATED,
                    RESOURCE_EXHAUSTED ->
                    DENIED;
            case OK,
                    CANCELLED,
                    UNKNOWN,
                    DEADLINE_EXCEEDED,
                    ABORTED,
                    INTERNAL,
                    UNAVAILABLE,
                    DATA_LOSS ->
                    UNKNOWN;
        };
    }
}
