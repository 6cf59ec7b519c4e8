package io.tamada.ha.policy;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HashSet;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/// `docs/reference/decision-table.md` is printed from the rules. Run with `-Dscenarios.rewrite` to
/// write it anew, and read the difference.
class DecisionTableTest {

    private static final String INTRODUCTION =
            """
            # Decision table

            Every branch of the failover policy is a rule with an ID. The log, the metrics, the journal (`tamadactl why`)
            and the REST API show the ID in lower case. A log line ends with the ID of the rule that wrote it:

            ```
            promoted self to leader by acquiring session lock [rule=promote]
            ```

            A message that Patroni also logs starts with Patroni's text. The `Lock owner` line and the additional
            warnings and errors that are logged for compatibility with Patroni have no rule ID.

            In the messages below, `…` stands for details such as a member name or an error, and *me* for the name of the
            local member.

            `DecisionTableTest` generates this file from `io.tamada.ha.policy.Rule`.
            """;

    @Test
    void the_document_lists_every_rule_with_its_sentence() throws IOException {
        Path document = document();
        String wanted = printed();
        if (System.getProperty("scenarios.rewrite") != null) {
            Files.writeString(document, wanted);
        }
        assertThat(document).content().isEqualTo(wanted);
    }

    /// Tests run in the module's folder, or in the project's.
    private static Path document() {
        Path here = Path.of("").toAbsolutePath();
        while (here != null && !Files.isDirectory(here.resolve("docs/internals/decisions"))) {
            here = here.getParent();
        }
        return Objects.requireNonNull(here, "no folder with docs/ above")
                .resolve("docs/reference/decision-table.md");
    }

    private static String printed() {
        StringBuilder text = new StringBuilder(INTRODUCTION);
        for (Rule.Topic topic : Rule.Topic.values()) {
            text.append("\n## ")
                    .append(topic.title())
                    .append("\n\n| Rule | Message |\n|---|---|\n");
            for (Rule rule : Rule.values()) {
                if (rule.topic() == topic) {
                    text.append("| `%s` | %s |\n".formatted(rule.name(), cell(rule.sentence())));
                }
            }
        }
        return text.toString();
    }

    private static String cell(String sentence) {
        return sentence.replace("%s", "…").replace("{me}", "*me*").replace("|", "\\|");
    }

    @Test
    void no_two_rules_have_the_same_message() {
        Set<String> sentences = new HashSet<>();
        assertThat(Rule.values())
                .allSatisfy(rule -> {
                    assertThat(rule.sentence()).isNotBlank();
                    assertThat(sentences.add(rule.sentence())).as(rule.name()).isTrue();
                });
    }

    @Test
    void rule_ids_are_valid_metric_labels() {
        Set<String> labels =
                Arrays.stream(Rule.values()).map(Rule::label).collect(Collectors.toSet());
        assertThat(labels)
                .hasSameSizeAs(Rule.values())
                .allSatisfy(label -> assertThat(label).matches("[a-z][a-z_]*"));
    }

    @Test
    void a_message_fills_as_many_placeholders_as_there_are_details() {
        assertThat(Rule.FENCE_OLD_TIMELINE.sentence(Given.A, 3, 4))
                .contains("local timeline 3", "cluster timeline 4");
        assertThat(Rule.FENCE_OLD_TIMELINE.sentence(Given.A, 3)).contains("timeline 3", "%s");
        assertThat(Rule.LEADS.sentence(Given.A, "more")).contains("I am (a)");
    }
}
