package io.tamada.rest.endpoint;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.dcs.Json;
import io.tamada.operations.protocol.ErrorCode;
import io.tamada.rest.FakeNode;
import io.tamada.rest.HostPort;
import io.tamada.rest.RawHttp;
import io.tamada.rest.RawHttp.Answer;
import io.tamada.rest.RestServer;
import io.tamada.rest.RestSettings;
import io.tamada.rest.auth.Authorization.AccessLevel;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/// Tests that the OpenAPI document and the reference page match the behaviour of the routes.
class ApiDescriptionTest {

    private static final String INTRODUCTION =
            """
            # REST API

            Every member serves this API. Paths, status codes and documents are compatible with Patroni's. `/journal`, `/leader-changes`, `/plan`, `/config-edit`, `/live`,
            `/trend`, `/events`, `/members`, `/operations`, `/pooler`, `/own-address`, `/verdict`, `/upgrade`, `/remove-member`, `/config-check`, `/config-history`,
            `/config-previous`, `/console` and `/openapi.json` are Tamada extensions.

            Every GET endpoint also supports HEAD and OPTIONS, with the same status code and no body. Reads are served from a
            snapshot that the HA engine publishes, so they keep working while the DCS or PostgreSQL is unreachable. A read waits
            only when it probes PostgreSQL first, as with the `fresh` parameter.

            ## Access control

            | Endpoints | Checks |
            |---|---|
            | Marked *protected* | Source address, client certificate, and user name and password, each if configured in `restapi`. If none is, only [the members' hosts](../security.md#without-a-password) |
            | Marked *protected read* | Client certificate, and user name and password, only with `restapi.authenticate_reads: true` |
            | Health checks | None. With `restapi.authenticate_reads: true`, an unauthenticated client gets the status code without a body |

            A protected request from a browser page is rejected with 403 unless the page is the member's own console or its origin
            is in `restapi.trusted_origins` (see [Security](../security.md#pages-in-a-browser)). After 100 failed authentication
            attempts, a client address is limited to two attempts per second; further attempts get 429.

            ## Error codes

            The status and the text of a response are Patroni's, and do not always tell the cause. A member that does not carry out a command
            therefore also sends the header `Tamada-Error`. Programs should read that, and fall back on the status if it is missing or has a code
            that they do not know. A request that is forwarded through `/members` gets only a code that its status implies.
            Nothing was changed unless the code is `failed` or `result_unknown`.

            | Code | Meaning |
            |---|---|
            ERROR_CODES
            ## Asynchronous commands

            Every protected command except `/failsafe` accepts `async=true`. It then returns 202 as soon as the command starts.
            The `Location` header names the `/operations/{id}` endpoint that reports the result. It needs the same authorization as the command.

            ## Other paths and limits

            As in Patroni, any other path with a word that starts with `standby-leader`, `leader`, `primary`, `master`, `read-write`,
            `replica`, `read-only` or `health` runs that health check: `/healthz` is `/health`. All remaining paths return 404.
            An unsupported method returns 405, and a body that is too large returns 413. A URI that is too long returns 414, and a
            repeated `Host` header 400. Request lines can end with CRLF or a bare LF.

            | Limit | Value |
            |---|---|
            | Request line and headers | 16 kB, 100 headers, 100 parameters |
            | Request body | `restapi.max_request_body_size` (1 MB; a failsafe request may always have that much), 10,000 JSON values |
            | Dynamic configuration | 500 kB, 10,000 JSON values, also for `edit-config` and `bootstrap.dcs`. A larger one can be changed but cannot grow. A pause is always accepted. Kubernetes stores only 256 kB |
            | Wait for a client that sends or reads nothing | `restapi.request_timeout` (5 s); in the TLS handshake, `restapi.handshake_timeout` (10 s) |
            | Time to send a request or read a response | 10 s, or the longer of these two timeouts |
            | Idle time between two requests | 30 s |
            | Connections | 2048, or fewer if the open file limit is low. At the limit, a new connection replaces the one idle for longest |
            | Requests being received or responses being sent | 256. At the limit, the oldest connection is closed |
            | Threads | 768. An idle connection has none, and a request that does not block shares eight with the others |

            The following limits apply to all clients together. A request beyond them is not executed, and gets 503 with `Retry-After`.
            Health checks, `/patroni` and `/failsafe` are exempt, unless the request or response body exceeds 16 kB.

            | Limit | Value |
            |---|---|
            | Requests being handled | 64 reads, 32 commands, and 32 requests to `/pooler` and `/citus` |
            | Request bodies over 1 kB | 8 MB of heap, estimated at 64 times the size and at most 6 MB for one body |
            | Responses over 16 kB that have not been read | 4 MB. Beyond it, a command is executed and returns its status code without a body |
            | Reads of `/journal`, `/leader-changes`, `/config`, `/trend` and `/openapi.json` | One of each at a time, and three forwarded journal requests. Others wait for up to 2 s |

            This page is generated from the routes by `DescriptionTest`. Every member serves the same description at `/openapi.json`.
            """;

    private final FakeNode node = new FakeNode();
    private final Routes routes = new Routes(node, () -> {});

    @AfterEach
    void close() {
        routes.close();
    }

    @Test
    void the_page_lists_every_route() throws IOException {
        Path document = document();
        String wanted = page();
        if (System.getProperty("scenarios.rewrite") != null) {
            Files.writeString(document, wanted);
        }
        assertThat(document).content().isEqualTo(wanted);
    }

    private static Path document() {
        Path here = Path.of("").toAbsolutePath();
        while (here != null && !Files.isDirectory(here.resolve("docs/internals/decisions"))) {
            here = here.getParent();
        }
        return Objects.requireNonNull(here, "no folder with docs/ above")
                .resolve("docs/reference/rest.md");
    }

    /// Routes that differ only in their path and summary share a section.
    private String page() {
        Map<String, List<Routes.Described>> alike =
                routes.described().stream()
                        .collect(
                                Collectors.groupingBy(
                                        route -> guard(route) + details(route.operation()),
                                        LinkedHashMap::new,
                                        Collectors.toList()));
        StringBuilder codes = new StringBuilder();
        for (ErrorCode code : ErrorCode.values()) {
            codes.append("| `")
                    .append(code.text())
                    .append("` | ")
                    .append(code.meaning())
                    .append(" |\n");
        }
        StringBuilder text = new StringBuilder(INTRODUCTION.replace("ERROR_CODES", codes));
        for (List<Routes.Described> some : alike.values()) {
            Routes.Described first = some.getFirst();
            text.append("\n## ")
                    .append(name(first))
                    .append(some.size() > 1 ? " and similar routes" : "");
            text.append(guard(first)).append("\n\n");
            if (some.size() == 1) {
                text.append(first.operation().summary()).append('\n');
            } else {
                text.append("| Route | Purpose |\n|---|---|\n");
                some.forEach(route ->
                        text.append(
                                "| %s | %s |\n"
                                        .formatted(name(route), route.operation().summary())));
            }
            text.append(details(first.operation()));
        }
        return text.toString();
    }

    private static String name(Routes.Described route) {
        return "`" + route.method() + " " + route.path() + "`";
    }

    private static String guard(Routes.Described route) {
        return switch (route.guard()) {
            case OPEN -> "";
            case READS_DETAILS -> " (protected read)";
            case READS_CONFIG, CHANGES_STATE, GROUP_EVENT, FAILSAFE -> " (protected)";
        };
    }

    private static String details(OpenApiOperation operation) {
        StringBuilder text = new StringBuilder();
        if (operation.body() != null) {
            text.append("\nBody: ").append(operation.body()).append('\n');
        }
        if (!operation.parameters().isEmpty()) {
            text.append("\n| Parameter | Meaning |\n|---|---|\n");
            operation
                    .parameters()
                    .forEach(p -> text.append("| `%s` | %s |\n".formatted(p.name(), p.meaning())));
        }
        text.append("\n| Status | Meaning |\n|---|---|\n");
        operation.responses().forEach((s, m) -> text.append("| %d | %s |\n".formatted(s, m)));
        return text.toString();
    }

    private static String at(Routes.Described route) {
        return route.path().replace("{name}", "pg0").replace("{id}", "1");
    }

    @Test
    void every_documented_route_exists_and_lists_its_responses() {
        assertThat(routes.described())
                .allSatisfy(route -> {
                    assertThat(routes.match(route.method(), at(route)))
                            .isInstanceOfAny(Routes.Match.Found.class, Routes.Match.Health.class);
                    assertThat(route.operation().summary()).isNotBlank();
                    assertThat(route.operation().responses()).isNotEmpty();
                });
    }

    @Test
    void only_routes_that_change_state_need_write_access() {
        Map<Boolean, List<Routes.Described>> byReading =
                routes.described().stream()
                        .collect(Collectors.partitioningBy(r -> r.method().equals("GET")));
        Set<AccessLevel> forReaders = Set.of(AccessLevel.OPEN, AccessLevel.READS_DETAILS);
        assertThat(byReading.get(true))
                .filteredOn(r -> !forReaders.contains(r.guard()))
                .extracting(Routes.Described::path)
                .containsExactly("/config", "/operations/{id}");
        assertThat(byReading.get(false)).noneMatch(r -> forReaders.contains(r.guard()));
    }

    @Test
    void the_openapi_document_matches_the_routes() throws Exception {
        try (RestServer server =
                RestServer.start(RestSettings.on(new HostPort("127.0.0.1", 0)), node, () -> {})) {
            Answer answer = RawHttp.get(server.address(), "/openapi.json");
            assertThat(answer.status()).isEqualTo(200);
            Map<?, ?> paths =
                    (Map<?, ?>)
                            Objects.requireNonNull(Json.parseObject(answer.body()).get("paths"));
            for (Routes.Described route : routes.described()) {
                assertThat(paths.get(route.path())).isInstanceOf(Map.class);
                Map<?, ?> methods = (Map<?, ?>) Objects.requireNonNull(paths.get(route.path()));
                Map<?, ?> operation =
                        (Map<?, ?>)
                                Objects.requireNonNull(
                                        methods.get(route.method().toLowerCase(Locale.ROOT)));
                Map<?, ?> responses =
                        (Map<?, ?>) Objects.requireNonNull(operation.get("responses"));
                if (route.method().equals("GET") && !route.path().equals("/events")) {
                    Answer now = RawHttp.get(server.address(), at(route));
                    assertThat(responses.keySet().stream().map(Object::toString))
                            .as(route.path())
                            .contains(Integer.toString(now.status()));
                }
            }
        }
    }
}
