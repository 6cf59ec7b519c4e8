package io.tamada.rest.endpoint;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.dcs.Json;
import io.tamada.rest.FakeNode;
import io.tamada.rest.HostPort;
import io.tamada.rest.RawHttp;
import io.tamada.rest.RawHttp.Answer;
import io.tamada.rest.RestServer;
import io.tamada.rest.RestSettings;
import io.tamada.rest.auth.Authorization.Guard;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/// What the interface says of itself is what it does.
class DescriptionTest {

    private static final String INTRODUCTION =
            """
            # REST interface

            What a member answers over HTTP. Paths, codes and documents are Patroni's; `/journal`, `/live`, `/trend`, `/events`,
            `/members`, `/operations`, `/console` and `/openapi.json` are Tamada's own. Every GET also answers HEAD and OPTIONS, with the same
            status and no body. Reads come from a snapshot that the engine publishes: they wait for nothing, unless `fresh` asks for
            another look, and go on while the store or PostgreSQL is silent. What changes something (marked *guarded*) asks for the source address, the client
            certificate, and user and password, each where `restapi` configures it. With `restapi.authenticate_reads: true` what
            *shows insides* asks for the last two as well, and health checks answer their status alone to who doesn't have them.
            A guarded request from a page in a browser that is not the member's own console is refused with 403
            ([why](security.md#pages-in-a-browser)).

            Every guarded request takes `async=true`: it is then answered with 202 as soon as it has begun, and `Location` names the
            `/operations/{id}` that tells what came of it. Who has sent a hundred wrong passwords gets 429 until a moment later.

            Any other path in which a word begins with `standby-leader`, `leader`, `primary`, `master`, `read-write`, `replica`,
            `read-only` or `health` runs that health check, as in Patroni: `/healthz` is `/health`. The rest answer 404, a method that
            a path doesn't know 405, a body that is too long 413. Lines of a request may end with CRLF or a bare LF.

            | Limit | Value |
            |---|---|
            | Request line and headers | 16 kB, 100 headers |
            | Body | 1 MB |
            | Time to send a request, or to read an answer | 10 s |
            | Time that a connection may be idle | 30 s |
            | Connections | 2048, fewer with a low limit on open files; the longest idle one is closed for a new one |

            This file is printed from the routes by `DescriptionTest`; a member serves the same as `/openapi.json`.
            """;

    private final FakeNode node = new FakeNode();
    private final Routes routes =
            new Routes(node, RestSettings.on(new HostPort("127.0.0.1", 0)), () -> {});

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
        while (here != null && !Files.isDirectory(here.resolve("docs/decisions"))) {
            here = here.getParent();
        }
        return Objects.requireNonNull(here, "no folder with docs/ above").resolve("docs/rest.md");
    }

    private String page() {
        StringBuilder text = new StringBuilder(INTRODUCTION);
        for (Routes.Described route : routes.described()) {
            Operation operation = route.operation();
            text.append("\n## `").append(route.method()).append(' ').append(route.path());
            text.append(
                    switch (route.guard()) {
                        case OPEN -> "`\n\n";
                        case SHOWS_INSIDES -> "` (shows insides)\n\n";
                        case CHANGES_STATE, MEMBERS_IN_NEED -> "` (guarded)\n\n";
                    });
            text.append(operation.summary()).append('\n');
            if (operation.body() != null) {
                text.append("\nBody: ").append(operation.body()).append('\n');
            }
            if (!operation.parameters().isEmpty()) {
                text.append("\n| Parameter | Meaning |\n|---|---|\n");
                operation
                        .parameters()
                        .forEach(p ->
                                text.append("| `%s` | %s |\n".formatted(p.name(), p.meaning())));
            }
            text.append("\n| Status | Meaning |\n|---|---|\n");
            operation.answers().forEach((s, m) -> text.append("| %d | %s |\n".formatted(s, m)));
        }
        return text.toString();
    }

    private static String at(Routes.Described route) {
        return route.path().replace("{name}", "pg0").replace("{id}", "1");
    }

    @Test
    void every_description_leads_somewhere_and_says_what_is_answered() {
        assertThat(routes.described())
                .allSatisfy(route -> {
                    assertThat(routes.match(route.method(), at(route)))
                            .isInstanceOfAny(Routes.Match.Found.class, Routes.Match.Health.class);
                    assertThat(route.operation().summary()).isNotBlank();
                    assertThat(route.operation().answers()).isNotEmpty();
                });
    }

    @Test
    void what_changes_something_is_guarded_and_nothing_else() {
        Map<Boolean, List<Routes.Described>> byReading =
                routes.described().stream()
                        .collect(Collectors.partitioningBy(r -> r.method().equals("GET")));
        Set<Guard> forReaders = Set.of(Guard.OPEN, Guard.SHOWS_INSIDES);
        assertThat(byReading.get(true)).allMatch(r -> forReaders.contains(r.guard()));
        assertThat(byReading.get(false)).noneMatch(r -> forReaders.contains(r.guard()));
    }

    @Test
    void the_document_describes_what_answers() throws Exception {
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
