package io.tamada.ctl;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;
import picocli.CommandLine.Help.Ansi;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.PositionalParamSpec;

/// `docs/reference/tamadactl.md` is generated from the commands. Run with `-Dscenarios.rewrite` to
/// regenerate it, and review the diff.
class ReferenceTest {

    private static final String INTRODUCTION =
            """
            # tamadactl

            `tamadactl` monitors and manages clusters of Tamada members, Patroni members or both. It accepts the commands and options
            of `patronictl`, prompts for the same input in the same order, and prints the same tables. Started as `patronictl`, from
            `compat/`, it also has [Patroni's words and exit codes](../migration.md#commands-and-routes).

            ## Configuration

            `tamadactl` uses the first of these. A member's configuration file can be used.

            1. The file or directory given with `-c`
            2. `$PATRONICTL_CONFIG_FILE`
            3. `~/.config/tamada/tamadactl.yaml`
            4. `~/.config/patroni/patronictl.yaml`
            5. `/etc/tamada/node.yml`, unless `-d` or the environment names a DCS

            `PATRONI_*` and `TAMADA_*` environment variables override the file, and also work without one. `-d` or `$DCS_URL` selects
            another DCS; credentials and certificates in the file's section for that backend still apply. The cluster name defaults
            to `scope`, so `tamadactl restart pg1` restarts that member, unless a cluster is named `pg1`.

            Requests to the REST API of members use these settings:

            | Purpose | Setting |
            |---|---|
            | User name and password | `ctl.authentication`, otherwise `restapi.authentication` |
            | CA certificates | `ctl.cacert`, otherwise `restapi.cafile` |
            | Client certificate | `ctl.certfile`, `ctl.keyfile`, `ctl.keyfile_password` |
            | Skip certificate verification | `-k` or `ctl.insecure`; with a client certificate, only the host name check is skipped |

            ## Exit codes

            | Code | Meaning |
            |---|---|
            | 0 | Success, also if the state that was asked for already held. For a scheduled request, `reinit` without `--wait`, and a `reload` without a result (Patroni, release 0.6.0, a replaced REST listener, or after 15 s): the member has accepted it. |
            | 1 | An error, such as a request that is invalid in the state of the cluster, or a confirmation that was declined or got no answer. |
            | 2 | Invalid usage. |
            | 3 | A member or the DCS rejected the request, or it has not arrived. This includes a wrong password, and a concurrent change of the same setting. |
            | 4 | The result is unknown. |

            Started as `patronictl`, it exits with 0 in most cases of codes 3 and 4, unless you give `--strict-exit`. Like Patroni, it then exits with 1 if the
            cluster is already paused or resumed, if the candidate already leads, and after any concurrent change of the configuration.
            Its `reload` waits for the results and prints them only with `--strict-exit`.

            ## Output

            A table that is wider than the terminal is wrapped, and the member table then shows only the replay lag. `list -e`, `query`,
            `patronictl` and output to a pipe are never narrowed.

            On a terminal, long operations show their progress, and output is colored unless `NO_COLOR` is set. Ctrl-C exits
            `tamadactl` but does not cancel an operation that a member has accepted.

            Log messages go to standard error. `LOGLEVEL` sets the level; the default is `WARNING`. Messages of third-party
            libraries, such as the DCS clients, appear only with `LOGLEVEL=DEBUG`.

            This page is generated from the command definitions by `ReferenceTest`.
            """;

    @TempDir private Path home;

    @Test
    void the_page_describes_every_command() throws IOException {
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
                .resolve("docs/reference/tamadactl.md");
    }

    private String page() {
        try (CtlFixture bench = new CtlFixture(home)) {
            CtlMain root = new CtlMain();
            CommandLine line =
                    CtlMain.commandLine(root, new Ctl(bench.host(), new GlobalOptions()));
            StringBuilder text = new StringBuilder(INTRODUCTION);
            text.append("\n## Global options\n");
            arguments(text, line.getCommandSpec());
            for (Map.Entry<String, CommandLine> each : line.getSubcommands().entrySet()) {
                CommandSpec spec = each.getValue().getCommandSpec();
                text.append("\n## `").append(each.getKey()).append("`\n\n");
                text.append(String.join("\n", spec.usageMessage().description())).append('\n');
                arguments(text, spec);
                text.append("\n```sh\n");
                for (String example : spec.usageMessage().footer()) {
                    text.append(example.strip()).append('\n');
                }
                text.append("```\n");
            }
            return text.toString();
        }
    }

    private static void arguments(StringBuilder text, CommandSpec spec) {
        List<String> rows = new ArrayList<>();
        for (PositionalParamSpec each : spec.positionalParameters()) {
            boolean optional = each.arity().min() == 0;
            String name = each.paramLabel() + (each.arity().max() > 1 ? "…" : "");
            rows.add(row(optional ? "[" + name + "]" : name, each));
        }
        spec.options().stream()
                .filter(option -> !option.usageHelp())
                .forEach(option -> rows.add(row(names(option), option)));
        if (!rows.isEmpty()) {
            text.append("\n| Argument | Meaning |\n|---|---|\n").append(String.join("", rows));
        }
    }

    private static String names(OptionSpec option) {
        String names = String.join("`, `", option.names());
        return option.arity().max() == 0 ? names : names + " " + option.paramLabel();
    }

    private static String row(String name, ArgSpec argument) {
        String meaning = Ansi.OFF.text(String.join(" ", argument.description())).toString().strip();
        return "| `%s` | %s |%n".formatted(name, meaning.replace("|", "\\|"));
    }
}
