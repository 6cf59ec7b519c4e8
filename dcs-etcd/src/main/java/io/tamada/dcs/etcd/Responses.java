package io.tamada.dcs.etcd;

import io.etcd.jetcd.api.LeaseGrantResponse;
import io.etcd.jetcd.api.LeaseKeepAliveResponse;
import io.etcd.jetcd.api.MemberListResponse;
import io.etcd.jetcd.api.RangeResponse;
import io.etcd.jetcd.api.TxnResponse;

/// Reads the header of a v3 response. The generated classes share no type for it.
final class Responses {
    private Responses() {}

    /// Returns the cluster ID in a response, or 0 for a type of response that no decision depends
    /// on.
    static long clusterId(Object response) {
        return switch (response) {
            case RangeResponse r -> r.getHeader().getClusterId();
            case TxnResponse r -> r.getHeader().getClusterId();
            case LeaseKeepAliveResponse r -> r.getHeader().getClusterId();
            case LeaseGrantResponse r -> r.getHeader().getClusterId();
            case MemberListResponse r -> r.getHeader().getClusterId();
            default -> 0;
        };
    }
}
