package io.tamada.jdbc.internal;

import io.tamada.jdbc.internal.StatusPollResult.Report;
import io.tamada.jdbc.internal.StatusPollResult.Role;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.HttpURLConnection;
import java.net.Proxy;
import java.net.URL;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.HttpsURLConnection;
import javax.net.ssl.SSLSocketFactory;
import org.jspecify.annotations.Nullable;

/// Reads the REST API of one Tamada or Patroni member.
final class MemberApi {

    private static final int TIMEOUT_MILLIS = 2000;
    private static final int BODY_MAX = 1 << 20;

    private final Endpoint endpoint;
    private final ApiTls tls;
    private volatile @Nullable SSLSocketFactory sockets;

    MemberApi(Endpoint endpoint, ApiTls tls) {
        this.endpoint = endpoint;
        this.tls = tls;
    }

    private record Response(boolean ok, Json body) {}

    /// Requests the member's status.
    ///
    /// @param lagLimits the limits to check if the member is a standby
    /// @param urgent whether a primary is being waited for
    Report status(Set<Long> lagLimits, boolean urgent) throws IOException {
        long askedAt = System.nanoTime();
        Response response = get("/primary");
        Json body = response.body();
        String scope = body.at("patroni").at("scope").text();
        if (scope == null) {
            throw new IOException("the response is not the status of a Tamada or Patroni member");
        }
        Role role = role(response);
        if (urgent && role == Role.STANDBY && isSuccessor(body)) {
            role = Role.SUCCESSOR;
        }
        Map<Long, Boolean> servesReads = new HashMap<>();
        for (long limit : lagLimits) {
            String check = limit == Target.ANY_LAG ? "/replica" : "/replica?lag=" + limit;
            servesReads.put(limit, role.isStandby() && get(check).ok());
        }
        String name = body.at("patroni").at("name").text();
        return new Report(
                scope,
                name,
                role,
                body.at("timeline").number(),
                data(body),
                body.at("postmaster_start_time").text(),
                servesReads,
                askedAt);
    }

    /// Whether this standby holds the leader key and is being promoted. A Tamada member reports its
    /// promotion only in its next HA cycle. Patroni queries its server for each response, and so
    /// needs no second request.
    private boolean isSuccessor(Json status) throws IOException {
        return status.at("tamada").at("version").text() != null
                && !status.at("cluster_unlocked").isTrue()
                && !"streaming".equals(status.at("replication_state").text())
                && get("/leader").ok();
    }

    private static StatusPollResult.DataIdentity data(Json status) {
        String id = status.at("database_system_identifier").text();
        return new StatusPollResult.DataIdentity(
                id == null || id.isEmpty() ? null : id,
                status.at("tamada").at("upgrade_system_identifiers").items().stream()
                        .map(item -> String.valueOf(item.text()))
                        .toList());
    }

    /// Patroni passes `/primary` as soon as it holds the leader key, before the promotion.
    private static Role role(Response status) {
        return switch (String.valueOf(status.body().at("role").text())) {
            case "primary", "master" -> {
                if (!status.ok()) {
                    yield Role.OTHER;
                }
                yield status.body().at("cluster_unlocked").isTrue()
                        ? Role.UNVERIFIED_LEADER
                        : Role.LEADER;
            }
            case "replica" -> Role.STANDBY;
            case "standby_leader" -> Role.STANDBY_LEADER;
            default -> Role.OTHER;
        };
    }

    List<Member> members() throws IOException {
        Response response = get("/cluster");
        if (!response.ok()) {
            throw new IOException("the member cannot read the DCS");
        }
        List<Member> members = new ArrayList<>();
        for (Json entry : response.body().at("members").items()) {
            String name = entry.at("name").text();
            if (name != null) {
                members.add(
                        new Member(
                                name,
                                api(entry),
                                postgres(entry),
                                entry.at("tags").at("noloadbalance").isTrue()));
            }
        }
        return members;
    }

    /// Returns a member's REST API address. If the member list was read over TLS, the address uses
    /// TLS too.
    private @Nullable Endpoint api(Json member) {
        Endpoint api = Endpoint.parse(member.at("api_url").text());
        return api != null && endpoint.https() ? new Endpoint(api.address(), true) : api;
    }

    private static @Nullable Address postgres(Json member) {
        String host = member.at("host").text();
        if (host == null) {
            return null;
        }
        String bracketed = host.contains(":") && !host.startsWith("[") ? "[" + host + "]" : host;
        String port = member.at("port").text();
        return Address.parse(port == null ? bracketed : bracketed + ":" + port, 5432);
    }

    /// Sends a GET request. It uses `URL`, because `URI` rejects host names with underscores, which
    /// are common in container networks.
    private Response get(String path) throws IOException {
        long begun = System.nanoTime();
        HttpURLConnection http =
                (HttpURLConnection) new URL(endpoint + path).openConnection(Proxy.NO_PROXY);
        try {
            if (http instanceof HttpsURLConnection https) {
                SSLSocketFactory factory = sockets;
                if (factory == null) {
                    factory = tls.load().getSocketFactory();
                    sockets = factory;
                }
                https.setSSLSocketFactory(factory);
            }
            http.setConnectTimeout(TIMEOUT_MILLIS);
            http.setReadTimeout(TIMEOUT_MILLIS);
            http.setInstanceFollowRedirects(false);
            http.setUseCaches(false);
            http.setRequestProperty("Accept", "application/json");
            int code = http.getResponseCode();
            if (code != 200 && code != 503) {
                throw new IOException("GET " + path + " returned HTTP status " + code);
            }
            try (InputStream in = code == 200 ? http.getInputStream() : http.getErrorStream()) {
                return new Response(code == 200, Json.parse(in == null ? "" : read(in, begun)));
            }
        } catch (IOException e) {
            sockets = null;
            http.disconnect();
            throw e;
        }
    }

    private static String read(InputStream in, long begun) throws IOException {
        ByteArrayOutputStream body = new ByteArrayOutputStream();
        byte[] buffer = new byte[2048];
        for (int count = in.read(buffer); count >= 0; count = in.read(buffer)) {
            body.write(buffer, 0, count);
            if (body.size() > BODY_MAX
                    || TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - begun)
                            > 3 * TIMEOUT_MILLIS) {
                throw new IOException("the response does not end");
            }
        }
        return body.toString(StandardCharsets.UTF_8);
    }
}
