package io.tamada.rest.auth;

import io.tamada.dcs.health.MemberReport;
import io.tamada.rest.http.Request;
import io.tamada.rest.http.Response;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.util.Map;

/// Recognizes the addresses of this host, and tells other members about them on request. A host
/// with several addresses does not always send from the one that it publishes.
public final class OwnHost {

    public static final String PATH = "/own-address";
    public static final String ADDRESS = "address";
    private static final String OWN = "own";

    private OwnHost() {}

    static boolean has(InetAddress address) {
        try {
            return address.isLoopbackAddress()
                    || NetworkInterface.getByInetAddress(address) != null;
        } catch (SocketException _) {
            return false;
        }
    }

    /// Returns the path and query that ask a member about an address.
    static String requestPath(InetAddress address) {
        // The zone of an IPv6 address means nothing on another host.
        return PATH + "?" + ADDRESS + "=" + address.getHostAddress().replaceFirst("%.*", "");
    }

    public static Response handle(Request request) {
        String text = request.parameter(ADDRESS);
        InetAddress address = text == null ? null : Network.address(text);
        return address == null
                ? Response.text(400, ADDRESS + " must be an IP address")
                : Response.json(200, Map.of(OWN, has(address)));
    }

    /// Whether a response confirms the address. Only the body is used, because Patroni treats any
    /// unknown path as a health check and may respond with 200.
    static boolean isConfirmed(String body) {
        return MemberReport.parse(body).flag(OWN);
    }
}
