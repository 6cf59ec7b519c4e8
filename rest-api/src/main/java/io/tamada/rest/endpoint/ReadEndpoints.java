package io.tamada.rest.endpoint;

import io.tamada.ha.HaNode;
import io.tamada.ha.HaStatus;
import io.tamada.ha.JournalEntry;
import io.tamada.ha.model.ClusterView;
import io.tamada.ha.model.LocalPostgres;
import io.tamada.ha.model.Lsn;
import io.tamada.rest.HostProgram;
import io.tamada.rest.format.ClusterJson;
import io.tamada.rest.format.JournalJson;
import io.tamada.rest.format.LiveJson;
import io.tamada.rest.format.MetricsText;
import io.tamada.rest.format.StatusFacts;
import io.tamada.rest.format.StatusJson;
import io.tamada.rest.http.Request;
import io.tamada.rest.http.Response;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.Semaphore;
import org.jspecify.annotations.Nullable;

/// Answers from the published snapshot: nothing here waits for anything, but for another look where
/// the question is what is true now, and not for long.
public final class ReadEndpoints {

    /// How old what is shown of the store is, in seconds.
    public static final String AGE_HEADER = "Tamada-Store-Age";

    /// Up to where this member showed at its last look what was written: on a primary all of it, on
    /// a standby what is replayed. What a client got from the primary can be asked of a standby as
    /// `min_lsn`.
    static final String POSITION_HEADER = "Tamada-Lsn";

    /// The query parameter of who wants positions as of now, as peers do before they compare them.
    public static final String FRESH = "fresh";

    /// The query parameter of somebody who wants to replay decisions.
    public static final String OBSERVATIONS = "observations";

    private static final Duration FRESH_WAIT = Duration.ofMillis(500);

    /// So many wait for another look at most, since each keeps buffers; others are told what is
    /// known.
    private static final int WAITING_MAX = 200;

    private static final int JOURNAL_DEFAULT = 100;
    private static final int JOURNAL_MAX = 1000;

    private static final double NANOS_PER_SECOND = 1e9;
    private static final long METRICS_NANOS = 100_000_000;

    private static final Response UNSEEN =
            Response.text(503, "The store has not answered since this member was started");

    private final HaNode node;
    private final HostProgram program;
    private final Semaphore places = new Semaphore(WAITING_MAX);
    private volatile @Nullable Rendered rendered;
    private volatile @Nullable Metrics metrics;

    ReadEndpoints(HaNode node, HostProgram program) {
        this.node = node;
        this.program = program;
    }

    /// The status document of one snapshot, which load balancers ask for many times before the next
    /// one comes.
    private record Rendered(HaStatus status, boolean fresh, Response yes, Response no) {
        Response with(int code) {
            return code == HealthCodes.YES ? yes : no;
        }
    }

    private record Metrics(HaStatus status, long madeNanos, Response page) {}

    @SuppressWarnings(
            "ReferenceEquality") // one snapshot, one document: to compare contents would cost more
    private Rendered rendered(HaStatus status, long now) {
        boolean fresh = status.isViewFreshAt(now);
        Rendered known = rendered;
        if (known != null && known.status() == status && known.fresh() == fresh) {
            return known;
        }
        Response yes =
                Response.json(
                        HealthCodes.YES, StatusJson.of(status, program, now, node.isFenced()));
        Lsn position = StatusFacts.position(status);
        if (!position.isZero()) {
            yes = yes.with(POSITION_HEADER, position.toString());
        }
        Rendered made = new Rendered(status, fresh, yes, yes.under(HealthCodes.NO));
        rendered = made;
        return made;
    }

    /// Who looks for his own writes on a standby need not wait for its next turn to find them.
    Response health(HealthCheck check, Request request) throws InterruptedException {
        HaStatus status = node.status();
        if (request.isAsked(FRESH) || HealthCodes.lacksWanted(request.query(), status)) {
            status = look();
        }
        long now = node.time().nanos();
        return rendered(status, now).with(HealthCodes.code(check, request.query(), status, now));
    }

    /// Members that run Patroni ask a standby for its position in a race, and count on that of now.
    Response status(Request request) throws InterruptedException {
        HaStatus status = node.status();
        if (request.isAsked(FRESH) || status.postgres() instanceof LocalPostgres.Standby) {
            status = look();
        }
        return rendered(status, node.time().nanos()).with(HealthCodes.YES);
    }

    private HaStatus look() throws InterruptedException {
        if (!places.tryAcquire()) {
            return node.status();
        }
        try {
            return node.freshStatus(FRESH_WAIT);
        } finally {
            places.release();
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
        Map<String, @Nullable Object> document =
                LiveJson.of(
                        node.status(),
                        node.time().wall(),
                        node.time().nanos(),
                        ProcessHandle.current().pid());
        document.put("server_outdated", program.isServerOutdated());
        return Response.json(200, document);
    }

    /// Whoever asks faster than anybody scrapes gets the page of a moment ago: to write it anew
    /// each time would make work for the collector of garbage, and others would wait.
    @SuppressWarnings("ReferenceEquality") // as in #rendered
    Response metrics(Request request) {
        HaStatus status = node.status();
        long now = node.time().nanos();
        Metrics known = metrics;
        if (known != null && known.status() == status && now - known.madeNanos() < METRICS_NANOS) {
            return known.page();
        }
        List<JournalEntry> newest = node.journal(1);
        long entries = newest.isEmpty() ? 0 : newest.getLast().sequence();
        Response page =
                Response.text(200, MetricsText.of(status, entries, now))
                        .as("text/plain; version=0.0.4; charset=utf-8");
        metrics = new Metrics(status, now, page);
        return page;
    }

    Response cluster(Request request) {
        HaStatus status = node.status();
        ClusterView view = status.view();
        return view == null
                ? UNSEEN
                : Response.json(200, ClusterJson.of(status.scope(), view, status.settings()));
    }

    Response history(Request request) {
        ClusterView view = node.status().view();
        return view == null ? UNSEEN : Response.json(200, ClusterJson.history(view.history()));
    }

    /// Adds to an endpoint's answers how old what they show of the store is.
    Endpoint withAge(Endpoint endpoint) {
        return request -> {
            HaStatus status = node.status();
            Response response = endpoint.answer(request);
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
            return Response.text(400, "limit must be a whole number from 1 to " + JOURNAL_MAX);
        }
        if (wanted == null) {
            return Response.text(
                    400,
                    "since and until must be a sequence number, or a time such as 2026-01-31T12:00:00+00:00");
        }
        boolean observations = request.isAsked(OBSERVATIONS);
        return Response.json(
                200,
                observations
                        ? JournalJson.recorded(node.recorded(JOURNAL_MAX), wanted, limit)
                        : JournalJson.of(node.journal(JOURNAL_MAX), wanted, limit));
    }

    /// 0 for what is no limit.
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
}
