package io.tamada.rest.endpoint;

import io.tamada.dcs.Json;
import io.tamada.dcs.health.ClusterHealth;
import io.tamada.dcs.health.MemberReport;
import io.tamada.ha.HaNode;
import io.tamada.ha.HaStatus;
import io.tamada.ha.JournalEntry;
import io.tamada.ha.model.ClusterView;
import io.tamada.ha.model.LocalPostgres;
import io.tamada.ha.model.Lsn;
import io.tamada.ha.model.MemberName;
import io.tamada.ha.model.Metric;
import io.tamada.operations.journal.JournalRecord;
import io.tamada.operations.journal.OwnTerm;
import io.tamada.operations.protocol.ErrorCode;
import io.tamada.operations.protocol.RecordDocument;
import io.tamada.rest.HostProgram;
import io.tamada.rest.format.ClusterJson;
import io.tamada.rest.format.JournalJson;
import io.tamada.rest.format.LiveJson;
import io.tamada.rest.format.MetricsText;
import io.tamada.rest.format.StatusFacts;
import io.tamada.rest.format.StatusJson;
import io.tamada.rest.http.Request;
import io.tamada.rest.http.Response;
import io.tamada.rest.http.ServerTls;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import org.jspecify.annotations.Nullable;

/// Serves reads from the published snapshot. A request waits only if it needs a fresh probe, and
/// then briefly.
public final class ReadEndpoints {

    /// The header with the age of the DCS data in the response, in seconds.
    public static final String AGE_HEADER = "Tamada-Store-Age";

    /// The header with the visible WAL position at the last probe: the written position on a
    /// primary, the replayed position on a standby. A client can pass the primary's value to a
    /// standby as `min_lsn`.
    static final String POSITION_HEADER = "Tamada-Lsn";

    /// The query parameter that requests current WAL positions. Members use it before they compare
    /// positions.
    public static final String FRESH = "fresh";

    /// The query parameter that includes the input of each decision, for replay.
    public static final String OBSERVATIONS = "observations";

    private static final Duration FRESH_WAIT = Duration.ofMillis(500);

    /// Limits the requests that wait for a fresh probe, because each holds buffers. Further
    /// requests get the last snapshot.
    private static final int WAITING_MAX = 200;

    private static final int JOURNAL_DEFAULT = 100;
    static final int JOURNAL_MAX = 1000;

    private static final double NANOS_PER_SECOND = 1e9;
    private static final long METRICS_NANOS = 100_000_000;

    /// The OpenAPI description of the 503 response from a member that cannot query the others.
    static final String NO_VIEW_DESCRIPTION =
            "This member has not read the DCS yet, or is shutting down.";

    static final Response NO_VIEW =
            Response.text(503, "The DCS has been unreachable since this member started");

    private final HaNode node;
    private final HostProgram program;
    private final AbsentMembers absent;
    private final HealthSurvey survey;
    private final Semaphore waiters = new Semaphore(WAITING_MAX);
    private volatile @Nullable Rendered rendered;
    private volatile @Nullable Term term;
    private volatile @Nullable Metrics metrics;
    private volatile @Nullable ServerTls tls;

    ReadEndpoints(HaNode node, HostProgram program, AbsentMembers absent) {
        this.node = node;
        this.program = program;
        this.absent = absent;
        // This member's report is serialized and parsed like those of the others, so that the same
        // code reads all of them.
        this.survey =
                new HealthSurvey(
                        node,
                        status ->
                                MemberReport.parse(
                                        Json.compact(document(status, node.time().nanos()))));
    }

    private Map<String, @Nullable Object> document(HaStatus status, long now) {
        var document =
                StatusJson.of(
                        status, program, now, node.isFenced(), absent.in(status), term(status));
        if (node.site() != null) {
            document.put("site", node.site());
        }
        return document;
    }

    /// The cached description of the member's latest term, which changes only with a decision.
    private record Term(String rule, int timeline, OwnTerm term) {}

    private OwnTerm term(HaStatus status) {
        Term known = term;
        int timeline = status.lineage().timeline();
        if (known == null || !known.rule().equals(status.rule()) || known.timeline() != timeline) {
            MemberName name = status.member().name();
            known = new Term(status.rule(), timeline, OwnTerm.of(name, ownJournal(node)));
            term = known;
        }
        return known.term();
    }

    static List<JournalRecord> ownJournal(HaNode node) {
        String name = node.status().member().name().value();
        return node.journal(JOURNAL_MAX).stream()
                .map(entry -> JournalRecord.of(name, entry))
                .toList();
    }

    /// The cached status document of one snapshot. Load balancers request it many times per
    /// snapshot.
    private record Rendered(HaStatus status, boolean fresh, Response yes, Response no) {
        Response with(int code) {
            return code == HealthCodes.PASS ? yes : no;
        }
    }

    private record Metrics(HaStatus status, long madeNanos, Response page) {}

    @SuppressWarnings(
            "ReferenceEquality") // one document per snapshot; comparing contents would cost more
    private Rendered rendered(HaStatus status, long now) {
        boolean fresh = status.isViewFreshAt(now);
        Rendered known = rendered;
        if (known != null && known.status() == status && known.fresh() == fresh) {
            return known;
        }
        Response yes = Response.json(HealthCodes.PASS, document(status, now));
        Lsn position = StatusFacts.position(status);
        if (!position.isZero()) {
            yes = yes.with(POSITION_HEADER, position.toString());
        }
        Rendered made = new Rendered(status, fresh, yes, yes.withStatus(HealthCodes.FAIL));
        rendered = made;
        return made;
    }

    /// If the standby has not reached `min_lsn`, probes it immediately instead of waiting for the
    /// next HA cycle.
    public Response health(HealthCheck check, Request request) throws InterruptedException {
        HaStatus status = node.status();
        if (request.hasFlag(FRESH) || HealthCodes.isBehindMinLsn(request.query(), status)) {
            status = probe().orElse(status);
        }
        long now = node.time().nanos();
        return rendered(status, now).with(HealthCodes.code(check, request.query(), status, now));
    }

    /// Returns the status document. An election compares the standbys' WAL positions, so a standby
    /// reports a current position or none. Patroni members expect that without asking for it.
    Response status(Request request) throws InterruptedException {
        HaStatus status = node.status();
        if (request.hasFlag(RecordDocument.FIELD)) {
            var document = document(status, node.time().nanos());
            document.put(RecordDocument.FIELD, RecordDocument.of(node.clusterRecord()));
            return Response.json(HealthCodes.PASS, document);
        }
        if (request.hasFlag(FRESH)
                || (status.postgres() instanceof LocalPostgres.Standby
                        && !request.hasFlag("cached"))) {
            Optional<HaStatus> current = probe();
            if (current.isEmpty() && status.postgres() instanceof LocalPostgres.Standby) {
                var document = document(status, node.time().nanos());
                document.remove("xlog");
                return Response.json(HealthCodes.PASS, document);
            }
            status = current.orElse(status);
        }
        return rendered(status, node.time().nanos()).with(HealthCodes.PASS);
    }

    /// Probes PostgreSQL and returns the new status; empty if too many requests are already waiting
    /// for a probe.
    private Optional<HaStatus> probe() throws InterruptedException {
        if (!waiters.tryAcquire()) {
            return Optional.empty();
        }
        try {
            return Optional.of(node.freshStatus(FRESH_WAIT));
        } finally {
            waiters.release();
        }
    }

    Response liveness(Request request) {
        return Response.status(HealthCodes.liveness(node.status(), node.time().nanos()));
    }

    Response readiness(Request request) {
        return Response.status(
                HealthCodes.readiness(request.query(), node.status(), node.time().nanos()));
    }

    Response live(Request request) {
        return Response.json(200, LiveJson.of(node));
    }

    /// Caches the page briefly. Rendering it for every request at a high rate would cause garbage
    /// collection pauses that delay other requests.
    @SuppressWarnings("ReferenceEquality") // as in #rendered
    Response metrics(Request request) throws InterruptedException {

        HaStatus status = node.status();
        long now = node.time().nanos();
        Metrics known = metrics;
        if (known != null && known.status() == status && now - known.madeNanos() < METRICS_NANOS) {
            return known.page();
        }
        Response page =
                Response.text(200, metricsOf(status, now).text())
                        .withContentType("text/plain; version=0.0.4; charset=utf-8");
        metrics = new Metrics(status, now, page);
        return page;
    }

    /// Wraps an endpoint so that it sees what the other members have published since the last HA
    /// cycle.
    Endpoint withCurrentView(Endpoint endpoint) {
        return request -> {
            if (waiters.tryAcquire()) {
                try {
                    HaStatus _ = node.clusterStatus(FRESH_WAIT);
                } finally {
                    waiters.release();
                }
            }
            return endpoint.handle(request);
        };
    }

    /// Wraps an endpoint that queries other members, so that it responds with 503 while this agent
    /// shuts down. The agent cannot reach them then, and must not report that as their failure.
    Endpoint unlessTerminating(Endpoint endpoint) {
        return request -> {
            Response response = endpoint.handle(request);
            return node.isTerminating()
                    ? Response.error(503, ErrorCode.NOT_READY, "This member is shutting down")
                    : response;
        };
    }

    HealthSurvey survey() {
        return survey;
    }

    Response cluster(Request request) {
        HaStatus status = node.status();
        ClusterView view = status.view();
        return view == null
                ? NO_VIEW
                : Response.json(200, ClusterJson.of(status.scope(), view, status.settings()));
    }

    Response verdict(Request request) throws InterruptedException {
        return Response.json(200, survey.document());
    }

    Response history(Request request) {
        ClusterView view = node.status().view();
        return view == null ? NO_VIEW : Response.json(200, ClusterJson.history(view.history()));
    }

    /// Adds the age of the DCS data to an endpoint's responses.
    Endpoint withAge(Endpoint endpoint) {
        return request -> {
            HaStatus status = node.status();
            Response response = endpoint.handle(request);
            if (status.view() == null) {
                return response;
            }
            double seconds = (node.time().nanos() - status.viewAtNanos()) / NANOS_PER_SECOND;
            return response.with(AGE_HEADER, String.format(Locale.ROOT, "%.3f", seconds));
        };
    }

    Response journal(Request request) {
        JournalJson.Span wanted =
                JournalJson.Span.parse(request.parameter("since"), request.parameter("until"));
        int limit = limit(request.parameter("limit"));
        if (limit < 1) {
            return Response.text(400, "limit must be an integer from 1 to " + JOURNAL_MAX);
        }
        if (wanted == null) {
            return Response.text(
                    400,
                    "since and until must be a sequence number or a timestamp such as 2026-01-31T12:00:00+00:00");
        }
        return Response.json(
                200,
                request.hasFlag(OBSERVATIONS)
                        ? JournalJson.recorded(node.recorded(JOURNAL_MAX), wanted, limit)
                        : JournalJson.of(node.journal(JOURNAL_MAX), wanted, limit));
    }

    /// Returns 0 for an invalid limit.
    private static int limit(@Nullable String text) {
        if (text == null) {
            return JOURNAL_DEFAULT;
        }
        try {
            int value = Integer.parseInt(text);
            return value > JOURNAL_MAX ? 0 : value;
        } catch (NumberFormatException e) {
            return 0;
        }
    }

    /// Sets the certificate that the metrics describe; null for plain HTTP.
    public void setTls(@Nullable ServerTls next) {
        tls = next;
    }

    /// The content of `GET /metrics`.
    public List<Metric> metricValues() throws InterruptedException {
        return metricsOf(node.status(), node.time().nanos()).values();
    }

    private MetricsText metricsOf(HaStatus status, long now) throws InterruptedException {
        ClusterHealth health = survey.recent();
        ServerTls current = tls;
        List<JournalEntry> newest = node.journal(1);
        long entries = newest.isEmpty() ? 0 : newest.getLast().sequence();
        return MetricsText.of(
                status, health, current == null ? null : current.expiry(), entries, now);
    }

    /// The content of `GET /patroni`, made of JSON's types alone.
    public Map<String, @Nullable Object> statusValues() {
        return Json.parseObject(Json.compact(document(node.status(), node.time().nanos())));
    }
}
