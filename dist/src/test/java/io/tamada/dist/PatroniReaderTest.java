package io.tamada.dist;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.agent.log.LogLevel;
import io.tamada.agent.log.LogSettings;
import io.tamada.configuration.ConfigurationReader;
import io.tamada.configuration.HostPort;
import io.tamada.configuration.LocalConfiguration;
import io.tamada.configuration.PythonText;
import io.tamada.dcs.Json;
import io.tamada.dist.BadInputProgram.End;
import io.tamada.ha.dcs.DcsProviders;
import io.tamada.ha.model.ConfigDocument;
import io.tamada.ha.model.Tags;
import io.tamada.pg.PostgresSettings;
import io.tamada.pg.guard.internal.WatchdogSettings;
import io.tamada.rest.Credentials;
import io.tamada.rest.RestSettings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Gives generated configurations to Patroni's own reader and to ours. What Patroni accepts must be
/// accepted, and must mean the same. `-Dtamada.fuzz.inputs` and `-Dtamada.fuzz.seed` select more
/// and other cases.
@Tag("integration")
@Tag("full")
class PatroniReaderTest {

    private static final int INPUTS = Integer.getInteger("tamada.fuzz.inputs", 500);
    private static final long SEED = Long.getLong("tamada.fuzz.seed", 1);
    private static final DcsProviders STORES =
            DcsProviders.visibleTo(PatroniReaderTest.class.getClassLoader());

    @TempDir private Path folder;

    @Test
    void a_configuration_means_what_it_means_to_patroni() throws Exception {
        Random random = new Random(SEED);
        List<GeneratedConfiguration> cases = new ArrayList<>();
        for (int i = 0; i < INPUTS; i++) {
            cases.add(GeneratedConfiguration.write(random, folder.resolve("case" + i)));
        }
        List<String> answers = patroni(cases);
        assertThat(answers).hasSameSizeAs(cases);
        int compared = 0;
        for (int i = 0; i < INPUTS; i++) {
            Map<String, @Nullable Object> expected = Json.parseObject(answers.get(i));
            if (expected.containsKey("error")) {
                continue;
            }
            GeneratedConfiguration given = cases.get(i);
            String label =
                    "seed %d, case %d, %s%n%s"
                            .formatted(SEED, i, given.environment(), given.text());
            LocalConfiguration local =
                    new ConfigurationReader(given.path(), given.environment(), STORES).read();
            assertThat(local.isRefused()).as("%s%n%s", local.findings(), label).isFalse();
            meaning(local)
                    .forEach((name, value) ->
                            assertThat(value)
                                    .as("%s, %s", name, label)
                                    .isEqualTo(expected.get(name)));
            compared++;
        }
        assertThat(compared).as("cases that Patroni accepts").isGreaterThan(INPUTS * 3 / 4);
    }

    private List<String> patroni(List<GeneratedConfiguration> cases)
            throws IOException, InterruptedException {
        Path usr = Programs.unpacked("patroni", "usr/bin/patroni").resolve("../..").normalize();
        Path list =
                Files.write(
                        folder.resolve("cases.json"),
                        cases.stream()
                                .map(each ->
                                        Json.spaced(
                                                Map.of(
                                                        "path", each.path().toString(),
                                                        "environment", each.environment())))
                                .toList());
        try (BadInputProgram program = new BadInputProgram(folder);
                Stream<Path> programs = Files.list(usr.resolve("bin"))) {
            Path python =
                    programs.filter(file -> file.toString().matches(".*/python3\\.\\d+"))
                            .findFirst()
                            .orElseThrow();
            End end =
                    program.run(
                            "env",
                            "LC_ALL=C.UTF-8",
                            "PYTHONDONTWRITEBYTECODE=1",
                            "PYTHONPATH=" + usr.resolve("lib/python3/dist-packages"),
                            "LD_LIBRARY_PATH="
                                    + usr.resolve("lib/" + architecture() + "-linux-gnu"),
                            python.toString(),
                            "src/test/resources/configuration/patroni_reader.py",
                            list.toString());
            assertThat(end.code()).as(end.said()).isZero();
            return end.said().lines().toList();
        }
    }

    private static String architecture() {
        return System.getProperty("os.arch").replace("amd64", "x86_64");
    }

    /// The same facts as the script prints, from the classes that the agent uses.
    private static Map<String, @Nullable Object> meaning(LocalConfiguration local) {
        ConfigDocument document = local.document();
        ConfigDocument postgresql =
                PostgresSettings.merge(
                        local.interpretDynamic(local.initialDynamicConfig(), new ArrayList<>())
                                .section("postgresql"),
                        document.section("postgresql"));
        PostgresSettings postgres =
                PostgresSettings.of(
                        local.scope(), local.name(), postgresql, document.section("bootstrap"));
        HostPort listen =
                HostPort.parse(String.valueOf(postgresql.at("listen")), 5432).orElseThrow();
        assertThat(postgres.connUrl()).endsWith(":" + listen.port() + "/postgres");
        RestSettings rest = RestSettings.of(document.section("restapi"));
        Credentials credentials = rest.credentials();
        Tags tags = local.tags();
        LogLevel level = LogSettings.of(document.section("log")).level();

        Map<String, @Nullable Object> facts = new HashMap<>();
        facts.put("data", typed(document.at("data")));
        facts.put("name", local.name().value());
        facts.put("listen", String.join(",", listen.hosts()) + " port " + listen.port());
        facts.put("api_url", rest.apiUrl());
        facts.put(
                "auth",
                credentials == null ? null : credentials.user() + ":" + credentials.password());
        facts.put(
                "password",
                Objects.toString(postgresql.at("authentication", "superuser", "password"), "None"));
        facts.put("use_pg_rewind", postgres.useRewind());
        facts.put("pre_promote", postgresql.at("pre_promote"));
        facts.put("work_mem", typed(postgresql.at("parameters", "work_mem")));
        facts.put(
                "max_connections",
                Objects.toString(postgresql.at("parameters", "max_connections"), "100"));
        facts.put(
                "tags",
                List.of(
                        tags.noFailover(),
                        tags.noSync(),
                        tags.noLoadBalance(),
                        tags.cloneFrom(),
                        tags.noStream()));
        facts.put("priority", (long) tags.failoverPriority());
        facts.put(
                "watchdog",
                WatchdogSettings.of(document.section("watchdog"))
                        .mode()
                        .name()
                        .toLowerCase(Locale.ROOT));
        facts.put(
                "levels",
                Arrays.stream(LogLevel.values())
                        .filter(each -> each.compareTo(level) >= 0)
                        .map(LogLevel::name)
                        .toList());
        return facts;
    }

    private static Object typed(@Nullable Object value) {
        return switch (value) {
            case Map<?, ?> map -> {
                Map<Object, Object> result = new HashMap<>();
                map.forEach((key, inner) -> result.put(key, typed(inner)));
                yield result;
            }
            case List<?> list -> list.stream().map(PatroniReaderTest::typed).toList();
            case String text when !text.matches("\\d{4}-\\d\\d-\\d\\d") -> "text " + text;
            case null, default -> "value " + PythonText.of(value);
        };
    }
}
