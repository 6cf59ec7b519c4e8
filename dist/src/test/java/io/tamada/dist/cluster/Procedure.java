package io.tamada.dist.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.dist.Page;
import io.tamada.dist.Programs;
import io.tamada.harness.Account;
import io.tamada.harness.Cluster;
import io.tamada.harness.Member;
import io.tamada.harness.Shell;
import io.tamada.testkit.internal.Eventually;
import java.io.File;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/// A procedure of the documentation, carried out with the words that stand there: a command that
/// the page doesn't have next fails, and so does one that the test leaves out.
///
/// Each member stands for a machine of its own, on which the page's files are the member's.
final class Procedure {

    private static final Pattern SERVICE =
            Pattern.compile("systemctl (enable|disable|start|stop|restart)(?: --now)? tamada");

    /// Programs that refuse root, or would leave files that the service cannot read.
    private static final Pattern NOT_FOR_ROOT = Pattern.compile("(tamada |/usr/lib/postgresql/).*");

    /// Pages leave out the configuration file after they have named it once. The tests run as one
    /// user, so `runuser` models the package's permissions: `postgres` cannot write that file.
    private static final String SHORT =
            """
            tamadactl() {
                [ "$1" = -c ] || set -- -c /etc/tamada/node.yml "$@"
                command tamadactl "$@"
            }
            runuser() {
                [ "$1 $2 $3" = "-u postgres --" ] || return 1
                chmod u-w /etc/tamada/node.yml && "${@:4}" && chmod u+w /etc/tamada/node.yml
            }
            """;

    private final Page page;
    private final String heading;
    private final Deque<String> left;
    private final Map<String, String> meanings = new HashMap<>();
    private String input = "";
    private Account login = Account.SUPERUSER;

    /// @param page of `docs/`
    Procedure(String page, String heading) throws IOException {
        this.page = new Page(page);
        this.heading = heading;
        this.left = new ArrayDeque<>(this.page.commands(heading));
    }

    /// What an address or a name of the page is here.
    Procedure where(String written, Object here) {
        meanings.put(written, here.toString());
        return this;
    }

    /// What is typed while the next command runs.
    Procedure answering(String typed) {
        input = typed;
        return this;
    }

    /// Whose password the next command is given, instead of the superuser's.
    Procedure loggingInAs(Account account) {
        login = account;
        return this;
    }

    /// Runs the next command as the page has it, after checking that it contains `part`.
    String runNext(String part, Member... machines) throws IOException, InterruptedException {
        String command = left.element();
        assertThat(command).as("what %s has next", this).contains(part);
        return run(command, machines);
    }

    /// The same for a command that the page says to repeat until it succeeds.
    void repeatNext(String part, Member machine) {
        String command = left.element();
        assertThat(command).as("what %s has next", this).contains(part);
        passOver(command);
        String _ =
                Eventually.value(
                        command + " succeeds",
                        Eventually.LIMIT,
                        () ->
                                shell(machine)
                                        .answering(
                                                "", "bash", "-c", here(SHORT + command, machine)));
    }

    /// Runs only the last command, to clean up after a failure.
    void runLast(String part, Member machine) throws IOException, InterruptedException {
        left.retainAll(List.of(left.getLast()));
        runNext(part, machine);
    }

    /// Runs the next command on these machines, one after the other.
    ///
    /// @return what it said on the last of them
    String run(String command, Member... machines) throws IOException, InterruptedException {
        passOver(command);
        assertThat(command).as("a command that root runs").doesNotMatch(NOT_FOR_ROOT);
        String said = "";
        for (Member machine : machines) {
            Matcher service = SERVICE.matcher(command);
            if (service.matches()) {
                serve(machine, service.group(1));
            } else {
                said =
                        shell(machine)
                                .answering(input, "bash", "-c", here(SHORT + command, machine));
            }
        }
        input = "";
        login = Account.SUPERUSER;
        return said;
    }

    /// Tells a machine's PostgreSQL all that the page has for it there.
    void statements(Member machine) throws IOException, InterruptedException {
        shell(machine)
                .answering(
                        here(page.statements(heading), machine), "psql", "-v", "ON_ERROR_STOP=1");
    }

    /// Takes the next command for done, since it can't be run in a test.
    void passOver(String command) {
        assertThat(left.poll()).as("what %s has next", this).isEqualTo(command);
    }

    /// Nothing is left to be done.
    void ends() {
        assertThat(left).as("what else %s has", this).isEmpty();
    }

    /// The settings that the page has there, for a machine.
    String settings(Member machine) throws IOException {
        return here(page.settings(heading), machine);
    }

    /// The configuration file of another program that the page has there, for a machine.
    String ini(Member machine) throws IOException {
        return here(page.ini(heading), machine);
    }

    /// Begins to run all its commands as one script, which goes on until it is ended.
    Process script(Member machine) throws IOException {
        String all = String.join("\n", left);
        left.clear();
        return shell(machine).begin("bash", "-c", here(all, machine));
    }

    private static void serve(Member machine, String order) throws IOException {
        if (List.of("stop", "disable", "restart").contains(order)) {
            machine.stop();
        }
        if (List.of("start", "enable", "restart").contains(order)) {
            machine.start();
        }
    }

    private Shell shell(Member machine) throws IOException {
        return new Shell(
                machine.folder(),
                Map.of(
                        "PATH",
                        String.join(
                                File.pathSeparator,
                                Programs.agent().resolveSibling("").toString(),
                                Programs.postgres().toString(),
                                System.getenv("PATH")),
                        "PGHOST",
                        machine.folder().toString(),
                        "PGPORT",
                        Integer.toString(machine.postgresPort()),
                        "PGUSER",
                        "postgres",
                        "PGPASSWORD",
                        login.password()));
    }

    /// Replaces in one pass, longest match first, so that no replacement is rewritten again.
    private String here(String text, Member machine) {
        Map<String, String> all = new HashMap<>();
        all.put("/etc/tamada/node.yml", machine.configuration().toString());
        all.put("/etc/tamada", machine.folder().toString());
        all.put("/var/lib/tamada", machine.folder().toString());
        all.put("/var/lib/postgresql/tamada", machine.data().toString());
        all.put("/var/lib/postgresql", machine.folder().toString());
        all.put("#FIXME", Account.OPERATOR.password());
        all.putAll(meanings);
        String written =
                all.keySet().stream()
                        .sorted(Comparator.comparingInt(String::length).reversed())
                        .map(Pattern::quote)
                        .collect(Collectors.joining("|", "", "|\\bnode(?=\\d)"));
        return Pattern.compile(written)
                .matcher(text)
                .replaceAll(found ->
                        Matcher.quoteReplacement(
                                all.getOrDefault(found.group(), Cluster.NAME_PREFIX)));
    }

    @Override
    public String toString() {
        return "docs/" + page.name() + ", '" + heading + "',";
    }
}
