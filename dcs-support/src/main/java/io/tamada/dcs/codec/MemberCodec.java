package io.tamada.dcs.codec;

import io.tamada.dcs.Json;
import io.tamada.dcs.JsonException;
import io.tamada.dcs.KeyPaths;
import io.tamada.dcs.internal.PendingRestartCodec;
import io.tamada.ha.limits.Input;
import io.tamada.ha.model.Lsn;
import io.tamada.ha.model.MemberName;
import io.tamada.ha.model.MemberStatus;
import io.tamada.ha.model.PendingRestart;
import io.tamada.ha.model.Tags;
import io.tamada.ha.model.internal.Errors;
import io.tamada.ha.model.internal.MemberExtras;
import java.net.URI;
import java.net.URISyntaxException;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Codec for the `members/<name>` keys, which hold the status that each member publishes.
final class MemberCodec {

    private static final Set<String> KNOWN =
            Set.of(
                    "conn_url",
                    "conn_kwargs",
                    "api_url",
                    "state",
                    "role",
                    "version",
                    "proxy_url",
                    "checkpoint_after_promote",
                    "tags",
                    "pending_restart",
                    "pending_restart_reason",
                    "xlog_location",
                    "replay_lsn",
                    "receive_lsn",
                    "replication_state",
                    "timeline",
                    "scheduled_restart",
                    "pause");

    /// Defaults for a member that publishes no state or role.
    private static final String UNKNOWN_STATE = "unknown";

    private static final String UNKNOWN_ROLE = "replica";

    private static final Pattern API_URL = Pattern.compile("(?:^|&)application_name=([^&]*)");

    private MemberCodec() {}

    static Map<String, @Nullable Object> encode(MemberStatus member) {
        Map<String, @Nullable Object> out = new LinkedHashMap<>();
        put(out, "conn_url", member.connUrl());
        put(out, "api_url", member.apiUrl());
        out.put("state", member.state());
        out.put("role", member.role());
        put(out, "version", member.version());
        put(out, "proxy_url", member.proxyUrl());
        put(out, "checkpoint_after_promote", member.checkpointAfterPromote());
        if (!member.tags().all().isEmpty()) {
            out.put("tags", member.tags().all());
        }
        if (member.pendingRestart().isPending()) {
            out.put("pending_restart", true);
            out.put("pending_restart_reason", PendingRestartCodec.encode(member.pendingRestart()));
        }
        put(out, "xlog_location", number(member.position()));
        put(out, "replay_lsn", nonZero(member.replayed()));
        put(out, "receive_lsn", nonZero(member.received()));
        put(out, "replication_state", member.replicationState());
        put(out, "timeline", member.timeline() == null ? null : member.timeline().value());
        if (member.scheduledRestart() != null) {
            out.put("scheduled_restart", RestartCodec.encode(member.scheduledRestart()));
        }
        if (member.paused()) {
            out.put("pause", true);
        }
        member.extra().document().forEach(out::putIfAbsent);
        return out;
    }

    private static void put(
            Map<String, @Nullable Object> out, String name, @Nullable Object value) {
        if (value != null) {
            out.put(name, value);
        }
    }

    private static @Nullable Long number(@Nullable Lsn position) {
        return position == null ? null : position.value();
    }

    private static @Nullable Long nonZero(@Nullable Lsn position) {
        return position == null || position.isZero() ? null : position.value();
    }

    static MemberStatus decode(MemberName name, String text, List<String> problems) {
        String key = KeyPaths.MEMBERS + name;
        if (text.startsWith("postgres://") || text.startsWith("postgresql://")) {
            return fromUrl(name, text);
        }
        try {
            return decode(
                    name, new Fields(key, Json.parseObject(text, Input.KEY_VALUES_MAX), problems));
        } catch (JsonException e) {
            problems.add(key + ": " + Errors.text(e));
            return unknown(name);
        }
    }

    /// Returns the status of a member whose key cannot be read.
    static MemberStatus unknown(MemberName name) {
        return MemberStatus.builder(name).state(UNKNOWN_STATE).role(UNKNOWN_ROLE).build();
    }

    private static MemberStatus decode(MemberName name, Fields in) {
        String state = in.strippedText("state");
        String role = in.strippedText("role");
        PendingRestart pending = pendingRestart(in);
        Map<String, @Nullable Object> extra = in.except(KNOWN);
        if (in.flag("pending_restart") && !pending.isPending()) {
            extra.put("pending_restart", true);
        }
        return MemberStatus.builder(name)
                .connUrl(connUrl(in))
                .apiUrl(in.strippedText("api_url"))
                .state(state == null ? UNKNOWN_STATE : state)
                .role(role == null ? UNKNOWN_ROLE : role)
                .version(in.strippedText("version"))
                .proxyUrl(in.strippedText("proxy_url"))
                .checkpointAfterPromote(
                        in.raw("checkpoint_after_promote") instanceof Boolean done ? done : null)
                .tags(tags(in))
                .pendingRestart(pending)
                .position(in.position("xlog_location"))
                .replayed(in.position("replay_lsn"))
                .received(in.position("receive_lsn"))
                .replicationState(in.strippedText("replication_state"))
                .timeline(in.timeline("timeline"))
                .scheduledRestart(RestartCodec.decode(in))
                .paused(in.flag("pause"))
                .extra(MemberExtras.parse(extra))
                .build();
    }

    private static Tags tags(Fields in) {
        Map<?, ?> map = in.object("tags");
        if (map == null) {
            return Tags.NONE;
        }
        Map<String, Object> tags = new LinkedHashMap<>();
        map.forEach((tag, value) -> {
            if (value != null) {
                tags.put(String.valueOf(tag), value);
            }
        });
        return new Tags(tags);
    }

    private static PendingRestart pendingRestart(Fields in) {
        Map<?, ?> map = in.flag("pending_restart") ? in.object("pending_restart_reason") : null;
        if (map == null) {
            return PendingRestart.NONE;
        }
        return PendingRestartCodec.decode(
                map, name -> in.problem("pending_restart_reason." + name + " is not an object"));
    }

    private static @Nullable String connUrl(Fields in) {
        String url = in.strippedText("conn_url");
        if (url != null || in.raw("conn_kwargs") == null) {
            return url;
        }
        Map<?, ?> parts = in.object("conn_kwargs");
        if (parts == null || !(parts.get("host") instanceof String host) || host.isBlank()) {
            return null;
        }
        Object port = parts.get("port");
        Object database = parts.get("dbname") instanceof String name ? name : "postgres";
        return "postgres://"
                + (host.indexOf(':') >= 0 && !host.startsWith("[") ? "[" + host + "]" : host)
                + ":"
                + (port == null ? "5432" : port)
                + "/"
                + database;
    }

    /// Decodes the oldest format: a connection URL with the REST API URL as its application name.
    /// Credentials are removed.
    private static MemberStatus fromUrl(MemberName name, String text) {
        MemberStatus.Builder member =
                MemberStatus.builder(name).state(UNKNOWN_STATE).role(UNKNOWN_ROLE);
        int query = text.indexOf('?');
        String url = query < 0 ? text : text.substring(0, query);
        Matcher api = API_URL.matcher(query < 0 ? "" : text.substring(query + 1));
        while (api.find()) {
            member.apiUrl(decoded(api.group(1)));
        }
        return member.connUrl(withoutCredentials(url)).build();
    }

    private static String decoded(String text) {
        try {
            return URLDecoder.decode(text, StandardCharsets.UTF_8);
        } catch (IllegalArgumentException e) {
            return text;
        }
    }

    private static String withoutCredentials(String url) {
        try {
            URI uri = new URI(url);
            if (uri.getRawUserInfo() == null
                    && uri.getRawAuthority() != null
                    && uri.getRawAuthority().indexOf('@') < 0) {
                return url;
            }
        } catch (URISyntaxException e) {
            // A password may contain any character: cut at the last at-sign before the path.
        }
        int start = url.indexOf("://") + 3;
        int slash = url.indexOf('/', url.lastIndexOf('@') < 0 ? start : url.lastIndexOf('@'));
        int at = url.lastIndexOf('@', slash < 0 ? url.length() : slash);
        return at < start ? url : url.substring(0, start) + url.substring(at + 1);
    }
}
