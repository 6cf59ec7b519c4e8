package io.tamada.dcs.raft.wire;

import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.util.Endpoint;

/// Converts between addresses and the consensus library's names for them.
///
/// The library splits its names at colons, also within the URI of a snapshot. The colons of an IPv6
/// address are therefore replaced with a character that no host name has.
public final class Peers {
    private static final char COLON = '~';

    private Peers() {}

    public static PeerId of(Address address) {
        return new PeerId(address.host().replace(':', COLON), address.port());
    }

    public static Address address(PeerId peer) {
        return address(peer.getEndpoint());
    }

    static Address address(Endpoint endpoint) {
        return new Address(endpoint.getIp().replace(COLON, ':'), endpoint.getPort());
    }
}
