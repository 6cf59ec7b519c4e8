package io.tamada.operations.protocol;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.tamada.dcs.health.MemberReport;
import io.tamada.ha.model.ClusterView;
import io.tamada.ha.model.ConfigDocument;
import io.tamada.ha.model.MemberName;
import io.tamada.ha.model.SystemId;
import java.net.URLDecoder;
import java.net.URLEncoder;
import java.util.List;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Identifies the member that a request is meant for, or that has responded. The address of a lost
/// member may be reused by a member of any cluster. An unknown component is empty, and matches any
/// value.
public record MemberIdentity(String scope, String name, String systemId) {

    /// Names the recipient of a request. The response has it too, if the recipient has checked it.
    public static final String HEADER = "Tamada-Recipient";

    /// The value of the [#HEADER] in a response.
    public static final String CHECKED = "checked";

    /// The HTTP status with which any other member refuses the request.
    public static final int MISDIRECTED = 421;

    public static final MemberIdentity UNKNOWN = new MemberIdentity("", "", "");

    public MemberIdentity {
        // Leading and trailing slashes do not change the path of the DCS keys, so they are ignored.
        scope = scope.replaceAll("^/+|/+$", "");
    }

    /// Returns the identity that all members of a cluster share. It has no system identifier during
    /// a major upgrade, because the members' identifiers then differ.
    public static MemberIdentity ofCluster(String scope, @Nullable ClusterView view) {
        SystemId id = view == null || view.upgrade() != null ? null : view.systemId();
        return new MemberIdentity(scope, "", id == null ? "" : id.value());
    }

    /// Reads a status document of Tamada or Patroni; [#UNKNOWN] for any other text.
    public static MemberIdentity ofStatus(String body) {
        return body.contains("\"patroni\"") ? of(MemberReport.parse(body)) : UNKNOWN;
    }

    public static MemberIdentity of(MemberReport report) {
        ConfigDocument status = ConfigDocument.of(report.document());
        return new MemberIdentity(
                Objects.toString(status.at("patroni", "scope"), ""),
                Objects.toString(status.at("patroni", "name"), ""),
                Objects.toString(status.at("database_system_identifier"), ""));
    }

    /// Parses a [#header]; [#UNKNOWN] if it is malformed.
    public static MemberIdentity ofHeader(String value) {
        try {
            List<String> parts =
                    Stream.of(value.split("/", -1))
                            .map(part -> URLDecoder.decode(part, UTF_8))
                            .toList();
            return parts.size() < 3
                    ? UNKNOWN
                    : new MemberIdentity(parts.get(0), parts.get(1), parts.get(2));
        } catch (IllegalArgumentException e) {
            return UNKNOWN;
        }
    }

    public String header() {
        return Stream.of(scope, name, systemId)
                .map(part -> URLEncoder.encode(part, UTF_8))
                .collect(Collectors.joining("/"));
    }

    public MemberIdentity named(MemberName member) {
        return new MemberIdentity(scope, member.value(), systemId);
    }

    public MemberIdentity withoutSystemId() {
        return new MemberIdentity(scope, name, "");
    }

    /// Whether this is known to be the given member.
    public boolean is(String cluster, MemberName member) {
        return withoutSystemId().equals(new MemberIdentity(cluster, member.value(), ""));
    }

    public boolean contradicts(MemberIdentity other) {
        return differ(scope, other.scope)
                || differ(name, other.name)
                || differ(systemId, other.systemId);
    }

    private static boolean differ(String one, String other) {
        return !one.isEmpty() && !other.isEmpty() && !one.equals(other);
    }

    /// Returns why this member counts as unreachable when another has answered.
    public String misdirectedMessage() {
        return "the address of " + name + " now belongs to another member or cluster";
    }
}
