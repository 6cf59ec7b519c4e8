package io.tamada.rest.format;

import io.tamada.dcs.Json;
import io.tamada.dcs.JsonException;
import io.tamada.ha.model.Lineage;
import io.tamada.ha.model.Lsn;
import io.tamada.ha.model.MemberRole;
import io.tamada.ha.model.MemberStatus;
import io.tamada.ha.model.PeerAnswer;
import io.tamada.ha.model.PromotionObstacle;
import io.tamada.ha.model.Tags;
import io.tamada.ha.model.Timeline;
import io.tamada.ha.model.Values;
import io.tamada.ha.port.PeerClient.Candidacy;
import io.tamada.ha.port.PeerClient.Consent;
import io.tamada.ha.port.PeerClient.FailsafePing;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Encodes and decodes the messages between members, both Tamada and Patroni. Has no side effects.
public final class PeerDocuments {

    private PeerDocuments() {}

    /// Parses a status document, regardless of the HTTP status code. A document without a WAL
    /// position means that the member's PostgreSQL did not respond, and the member is treated as
    /// unreachable.
    public static PeerAnswer answer(String body) {
        Map<String, @Nullable Object> doc;
        try {
            doc = Json.parseObject(body);
        } catch (JsonException e) {
            return new PeerAnswer.Silent("responded without a status document");
        }
        Object wal = doc.get("xlog") != null ? doc.get("xlog") : doc.get("wal");
        if (!(wal instanceof Map<?, ?> positions)) {
            return new PeerAnswer.Silent(
                    "responded without a WAL position, state: " + doc.get("state"),
                    MemberRole.UNINITIALIZED.text().equals(doc.get("role")));
        }
        long location = number(positions.get("location"));
        boolean primary =
                location > 0
                        || (doc.get("role") instanceof String role
                                && MemberRole.of(role)
                                        .filter(r -> r == MemberRole.PRIMARY)
                                        .isPresent());
        long position =
                primary
                        ? Math.max(location, 0)
                        : Math.max(
                                number(positions.get("received_location")),
                                number(positions.get("replayed_location")));
        long timeline = number(doc.get("timeline"));
        Map<?, ?> own = doc.get("tamada") instanceof Map<?, ?> map ? map : Map.of();
        return new PeerAnswer.Answered(
                !primary,
                Lsn.of(Math.max(0, position)),
                timeline > 0 && timeline <= Integer.MAX_VALUE ? Timeline.of((int) timeline) : null,
                tags(doc.get("tags")),
                Values.bool(doc.get("watchdog_failed")).orElse(false),
                own.get("lease_generation") instanceof String generation ? generation : null,
                own.containsKey(StatusJson.REPLAYING),
                Lineage.parse(own.get(MemberStatus.LINEAGE)),
                obstacles(own.get(StatusJson.OBSTACLES)));
    }

    private static long number(@Nullable Object value) {
        return value instanceof Long number ? number : 0;
    }

    private static Tags tags(@Nullable Object value) {
        if (!(value instanceof Map<?, ?> map)) {
            return Tags.NONE;
        }
        Map<String, Object> result = new LinkedHashMap<>();
        map.forEach((name, tag) -> {
            if (tag != null) {
                result.put(String.valueOf(name), tag);
            }
        });
        return new Tags(result);
    }

    private static Set<PromotionObstacle> obstacles(@Nullable Object codes) {
        return Stream.of(PromotionObstacle.values())
                .filter(o -> codes instanceof List<?> list && list.contains(o.code()))
                .collect(Collectors.toSet());
    }

    /// The body of `POST /failsafe`.
    public static String ping(FailsafePing ping) {
        Map<String, Object> doc = new LinkedHashMap<>();
        doc.put("name", ping.name().value());
        doc.put("conn_url", ping.connUrl());
        doc.put("api_url", ping.apiUrl());
        Map<String, Object> slots = new LinkedHashMap<>();
        ping.slots().forEach((name, lsn) -> slots.put(name, lsn.value()));
        doc.put("slots", slots);
        Duration lasts = ping.lasts();
        if (lasts != null) {
            doc.put("ttl", lasts.toSeconds());
        }
        if (ping.majority()) {
            doc.put("majority", true);
        }
        return Json.spaced(doc);
    }

    /// The body of `PUT /failsafe`.
    public static String candidacy(Candidacy candidacy) {
        Map<String, Object> doc = new LinkedHashMap<>();
        doc.put("name", candidacy.name().value());
        doc.put("ttl", candidacy.lasts().toSeconds());
        return Json.spaced(doc);
    }

    /// Only status 200 with the exact body `Accepted` is consent.
    public static Consent consent(int status, String body, Optional<String> lsn) {
        if (status != 200 || !body.equals("Accepted")) {
            return new Consent.Denied(
                    "responded with " + status + " " + body.lines().findFirst().orElse(""));
        }
        return new Consent.Accepted(
                lsn.filter(text -> text.matches("\\d{1,18}"))
                        .map(text -> Lsn.of(Long.parseLong(text)))
                        .orElse(null));
    }
}
