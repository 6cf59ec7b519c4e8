package io.tamada.configuration;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.ha.model.ConfigDocument;
import io.tamada.testkit.internal.ShelfProvider;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class CatalogueTest {

    private static final Pattern BRACES = Pattern.compile("\\{([^}]*,[^}]*)}");

    private final Catalogue catalogue =
            new Catalogue(Map.of("shelf", new ShelfProvider().settings()));

    @Test
    void paths_and_variables_are_unique() {
        assertThat(catalogue.settings()).extracting(Setting::name).doesNotHaveDuplicates();
        assertThat(catalogue.settings().stream().map(Setting::variable).filter(Objects::nonNull))
                .doesNotHaveDuplicates();
    }

    @Test
    void every_setting_accepts_its_default_and_is_documented() {
        assertThat(catalogue.settings())
                .allSatisfy(setting -> {
                    assertThat(setting.doc()).endsWith(".");
                    if (setting.defaultText() != null) {
                        assertThat(setting.type().accepts(setting.defaultText()))
                                .as(setting.name())
                                .isTrue();
                    }
                });
    }

    @Test
    void every_setting_matches_its_definition_in_patroni() throws IOException {
        Map<String, Setting> known = new HashMap<>();
        catalogue.settings().forEach(setting -> known.put(setting.name(), setting));
        List<String> wrong = new ArrayList<>();
        for (String line : contract()) {
            String[] cells = line.split("\\s*\\|\\s*", -1);
            Setting setting = known.get(cells[0]);
            String seen = setting == null ? "unknown" : described(setting, cells[4], cells[5]);
            String wanted = String.join(" | ", cells).strip();
            if (!seen.equals(wanted)) {
                wrong.add("wanted " + wanted + "\n   found " + seen);
            }
        }
        assertThat(wrong).isEmpty();
    }

    /// A setting as a line of the contract, the two values as they are when they do what they are
    /// there for.
    private static String described(Setting setting, String fits, String doesNot) {
        boolean taken = fits.equals("-") || setting.type().accepts(text(fits));
        boolean refused = doesNot.equals("-") || !setting.type().accepts(text(doesNot));
        return String.join(
                " | ",
                setting.name(),
                switch (setting.layer()) {
                    case LOCAL -> "file";
                    case DYNAMIC -> "store";
                    case BOTH -> "both";
                },
                setting.effect().name().toLowerCase(Locale.ROOT),
                setting.defaultText() == null ? "-" : setting.defaultText(),
                taken ? fits : "(not " + fits + ")",
                refused ? doesNot : "(also " + doesNot + ")",
                variable(setting));
    }

    private static String variable(Setting setting) {
        String name = setting.variable() == null ? "" : setting.variable();
        return setting.secret() ? name + "!" : name.isEmpty() ? "-" : name;
    }

    private static String text(String cell) {
        return cell.equals("''") ? "" : cell;
    }

    private static List<String> contract() throws IOException {
        try (InputStream in = CatalogueTest.class.getResourceAsStream("/patroni-settings.txt")) {
            String text =
                    new String(Objects.requireNonNull(in).readAllBytes(), StandardCharsets.UTF_8);
            return text.lines()
                    .filter(line -> !line.isBlank() && !line.startsWith("#"))
                    .flatMap(CatalogueTest::expanded)
                    .toList();
        }
    }

    /// `{a,b} {c,d}` stands for `a c` and `b d`.
    private static Stream<String> expanded(String line) {
        Matcher first = BRACES.matcher(line);
        if (!first.find()) {
            return Stream.of(line);
        }
        return Stream.iterate(0, i -> i + 1)
                .limit(first.group(1).split(",", -1).length)
                .map(i ->
                        BRACES.matcher(line)
                                .replaceAll(found ->
                                        Matcher.quoteReplacement(
                                                found.group(1).split(",", -1)[i])));
    }

    @Test
    void an_invalid_dynamic_value_does_not_affect_the_others() {
        ConfigDocument dynamic =
                ConfigDocument.of(
                        Map.of(
                                "postgresql",
                                Map.of(
                                        "use_pg_rewind",
                                        "perhaps",
                                        "pg_ctl_timeout",
                                        30L,
                                        "parameters",
                                        Map.of("max_connections", 5L, "work_mem", "8MB"))));
        List<String> problems = new ArrayList<>();
        ConfigDocument usable = Interpreter.dynamic(catalogue, dynamic, problems);
        assertThat(usable.root())
                .isEqualTo(
                        Map.of(
                                "postgresql",
                                Map.of(
                                        "use_pg_rewind",
                                        true,
                                        "pg_ctl_timeout",
                                        30L,
                                        "parameters",
                                        Map.of("work_mem", "8MB"))));
        assertThat(problems)
                .hasSize(2)
                .anyMatch(problem -> problem.startsWith("postgresql.use_pg_rewind: 'perhaps' "))
                .anyMatch(problem ->
                        problem.startsWith("postgresql.parameters.max_connections: '5' "));
    }

    @Test
    void secrets_are_known_by_catalogue_provider_and_name() {
        assertThat(
                        catalogue.isSecret(
                                List.of("postgresql", "authentication", "rewind", "password")))
                .isTrue();
        assertThat(catalogue.isSecret(List.of("shelf", "password"))).isTrue();
        assertThat(catalogue.isSecret(List.of("unknown", "api_token"))).isTrue();
        assertThat(catalogue.isSecret(List.of("scope"))).isFalse();
    }
}
