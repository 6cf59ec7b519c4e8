package io.tamada.rest.format;

import io.tamada.dcs.Json;
import io.tamada.dcs.health.MemberReport;
import io.tamada.ha.model.Lsn;
import io.tamada.ha.model.Peer;
import io.tamada.ha.model.PeerAnswer;
import io.tamada.ha.model.internal.ClusterRecord;
import io.tamada.ha.port.PeerClient.Candidacy;
import io.tamada.ha.port.PeerClient.Consent;
import io.tamada.ha.port.PeerClient.FailsafePing;
import io.tamada.operations.protocol.RecordDocument;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// Encodes and decodes the messages between members, both Tamada and Patroni. Has no side effects.
public final class PeerDocuments {

    private PeerDocuments() {}

    /// Parses a status document, regardless of the HTTP status code.
    public static PeerAnswer answer(String body) {
        return MemberReport.parse(body).answer();
    }

    /// Returns the record in a status document; an empty one if it has none.
    public static ClusterRecord record(String body) {
        return RecordDocument.parse(MemberReport.parse(body).document().get(RecordDocument.FIELD));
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

    /// Whether a response to `GET /failsafe` has all these members at their addresses.
    public static boolean lists(String body, List<Peer> members) {
        Map<String, @Nullable Object> list = MemberReport.parse(body).document();
        return members.stream()
                .allMatch(member -> member.apiUrl().equals(list.get(member.name().value())));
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
