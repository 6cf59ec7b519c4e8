package io.tamada.ctl;

import io.tamada.client.ClientBuilder;
import io.tamada.client.ClusterClient;
import io.tamada.client.ClusterSnapshot;
import io.tamada.client.OperationResult;
import io.tamada.client.Outcome;
import io.tamada.ctl.output.Footer;
import io.tamada.ctl.output.MemberTable;
import io.tamada.ctl.output.TimeText;
import io.tamada.ctl.terminal.Console;
import io.tamada.ctl.terminal.ConsoleProgress;
import io.tamada.ctl.terminal.Dialogue;
import io.tamada.ha.dcs.DcsProviders;
import io.tamada.ha.model.ConfigDocument;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The context of a command: the host environment, the global options, and the settings and
/// connections that are created from them on first use.
public final class Ctl implements AutoCloseable {

    /// For progress lines without a timestamp.
    public static final Supplier<String> NO_PREFIX = () -> "";

    public static final String NO_CLUSTER =
            "No cluster name given; pass it as an argument, or set 'scope' in the configuration";

    /// The key of the DCS URL in old `patronictl` configuration files.
    private static final String OLD_DCS_URL_KEY = "dcs_api";

    private static final String DCS_OUTAGE_NOTICE =
            "The DCS is unavailable. This is what the agents report, and the list of members may be outdated.";

    private final HostEnvironment host;
    private final GlobalOptions options;
    private final List<ClusterClient> opened = new ArrayList<>();
    private @Nullable ConfigDocument settings;
    private @Nullable DcsProviders providers;

    Ctl(HostEnvironment host, GlobalOptions options) {
        this.host = host;
        this.options = options;
    }

    public HostEnvironment host() {
        return host;
    }

    public Console console() {
        return host.console();
    }

    /// Whether standard output, the prompts and the exit code must be those of `patronictl`.
    public boolean asPatronictl() {
        return host.asPatronictl();
    }

    /// Whether the exit code is 0 only if the command has had its effect. Scripts written for
    /// `patronictl` expect 0 whenever a request could be made.
    public boolean exitsStrictly() {
        return !asPatronictl() || options.strictExit;
    }

    /// Ends a command that will have no effect with an error. It does nothing under the exit codes
    /// of `patronictl`, which treats such a command as a success.
    public void failIfStrict(String message) {
        if (exitsStrictly()) {
            throw new CtlError(message);
        }
    }

    /// Whether [#remark] prints anything.
    public boolean showsRemarks() {
        return !asPatronictl() || console().isTerminal();
    }

    /// Prints lines that `patronictl` does not print. If the tool was started as `patronictl`, they
    /// go to standard error, and only on a terminal.
    public void remark(String text) {
        if (showsRemarks()) {
            text.lines().forEach(asPatronictl() ? console()::printError : console()::line);
        }
    }

    public Dialogue dialogue() {
        return new Dialogue(host.console());
    }

    /// Asks for confirmation unless `--force` was given.
    ///
    /// @param action the name of the operation, for the error message if the user declines
    public void confirm(boolean force, String action, String question) {
        if (!force && !dialogue().confirm(question)) {
            throw new CtlError("Aborted " + action);
        }
    }

    /// Returns the configuration, with the overrides from the global options and the environment.
    public ConfigDocument settings() {
        if (settings == null) {
            ConfigSource source = new ConfigSource(host.environment(), host.home(), providers());
            ConfigDocument document = source.read(options.configFile);
            String url = options.dcsUrl;
            if (url == null) {
                url = HostEnvironment.variable(host.environment(), "DCS_URL");
            }
            if (url == null && document.at(OLD_DCS_URL_KEY) instanceof String old) {
                url = old;
            }
            document =
                    url == null
                            ? source.orMemberFile(document, options.configFile, host.memberFile())
                            : withDcs(document, url);
            settings = options.insecure ? document.with("ctl.insecure", true) : document;
        }
        return settings;
    }

    /// Returns the configuration with the DCS of this URL in place of any other.
    public ConfigDocument withDcs(ConfigDocument document, String url) {
        return DcsUrl.parse(url, DcsUrl.schemes(providers()))
                .applyTo(document, providers().sections());
    }

    private DcsProviders providers() {
        if (providers == null) {
            providers = DcsProviders.visibleTo(host.stores());
        }
        return providers;
    }

    /// Returns the configured cluster name; null if there is none.
    public @Nullable String scope() {
        String scope = Objects.toString(settings().at("scope"), "");
        return scope.isEmpty() ? null : scope;
    }

    /// Returns the given cluster name, or the configured one.
    ///
    /// @param name null to take the configuration's `scope`
    /// @throws CtlError if neither is set
    public String clusterName(@Nullable String name) {
        String found = name == null ? scope() : name;
        if (found == null) {
            throw new CtlError(NO_CLUSTER);
        }
        return found;
    }

    /// Returns a builder for the given Citus group, or the configured one.
    private ClientBuilder client(
            @Nullable String name, @Nullable Integer group, Consumer<String> steps) {
        ClientBuilder builder =
                clients()
                        .scope(clusterName(name))
                        .progress(new ConsoleProgress(console(), steps, this::unanswered));
        return group == null ? builder : builder.group(group);
    }

    /// Returns a builder for the configured DCS.
    public ClientBuilder clients() {
        return ClusterClient.fromDocument(settings())
                .providers(providers())
                .inputNames(new OptionNames())
                .time(host.time(), host.sleeper())
                .deferTls();
    }

    private Consumer<String> lines(Supplier<String> prefix) {
        return text -> console().line(prefix.get() + text);
    }

    /// Handles a request that got no response. `patronictl` ends with an error at the first one.
    private void unanswered(OperationResult result) {
        if (!exitsStrictly()) {
            throw new CtlError(result.message());
        }
    }

    /// Registers a client to be closed, and checks that its cluster exists. The check is skipped
    /// for `patronictl`, which shows a missing cluster as an empty one.
    private ClusterClient requireExisting(ClusterClient cluster) {
        opened.add(cluster);
        if (exitsStrictly()) {
            cluster.requireCluster();
        }
        return cluster;
    }

    /// Opens the given Citus group, or all groups. The caller closes the client.
    ///
    /// @param prefix supplies the start of each progress line
    public ClusterClient connect(
            @Nullable String name, @Nullable Integer group, Supplier<String> prefix) {
        ClientBuilder builder = client(name, group, lines(prefix));
        return (group == null ? builder.allGroups() : builder).open();
    }

    /// Like [#connect], but the client is closed with this context. It is for commands that work
    /// while the DCS is unavailable, or before the cluster exists.
    public ClusterClient observe(@Nullable String name, @Nullable Integer group) {
        opened.add(connect(name, group, NO_PREFIX));
        return opened.getLast();
    }

    /// Like [#observe], for a cluster that must exist.
    public ClusterClient open(
            @Nullable String name, @Nullable Integer group, Supplier<String> prefix) {
        return requireExisting(connect(name, group, prefix));
    }

    public ClusterClient open(@Nullable String name, @Nullable Integer group) {
        return open(name, group, NO_PREFIX);
    }

    /// Opens all groups, for an operation whose steps are [remarks][#remark].
    public ClusterClient openWithRemarks(@Nullable String name, Supplier<String> prefix) {
        return requireExisting(
                client(name, null, text -> remark(prefix.get() + text)).allGroups().open());
    }

    /// Opens the given Citus group, or the configured one.
    public ClusterClient openGroup(
            @Nullable String name, @Nullable Integer group, Supplier<String> prefix) {
        return requireExisting(client(name, group, lines(prefix)).open());
    }

    public ClusterClient openGroup(@Nullable String name, @Nullable Integer group) {
        return openGroup(name, group, NO_PREFIX);
    }

    /// Like [#openGroup], without reading the DCS. It is for a command whose first call finds out
    /// whether the cluster exists.
    public ClusterClient openGroupUnchecked(@Nullable String name, @Nullable Integer group) {
        opened.add(client(name, group, lines(NO_PREFIX)).open());
        return opened.getLast();
    }

    /// Reads a cluster. If the DCS is unavailable and the state comes from the agents, prints a
    /// notice.
    ///
    /// @param forPeople false if standard output has a format for programs
    public List<ClusterSnapshot> survey(ClusterClient cluster, boolean forPeople) {
        List<ClusterSnapshot> groups = cluster.survey();
        boolean outage = groups.getFirst().outage().isPresent();
        if (outage && forPeople) {
            remark(DCS_OUTAGE_NOTICE);
        } else if (outage) {
            console().printError(DCS_OUTAGE_NOTICE);
        }
        return groups;
    }

    /// Throws the error of the DCS if the snapshots came from the agents. A command calls this
    /// after it has shown them.
    public static void requireDcs(List<ClusterSnapshot> groups) {
        groups.getFirst()
                .outage()
                .ifPresent(outage -> {
                    throw outage;
                });
    }

    /// The prefix for progress lines with a timestamp.
    public String timestamp() {
        return TimeText.precise(host.time().wall(), host.zone()) + " ";
    }

    public String nowInSeconds() {
        return TimeText.seconds(host.time().wall(), host.zone());
    }

    /// Prints the member table, as most interactive commands do first.
    public void showMembers(ClusterClient cluster, List<ClusterSnapshot> groups) {
        MemberTable table = MemberTable.of(cluster, groups, host.zone());
        console().print(table.pretty(false, width()));
        showFooter(table, () -> Footer.of(table));
    }

    /// Prints the lines below a member table.
    ///
    /// @param whole supplies the full footer, with alarms and progress; it is not called if those
    ///   would not be shown
    public void showFooter(MemberTable table, Supplier<String> whole) {
        if (!asPatronictl()) {
            console().print(whole.get());
            return;
        }
        String plain = Footer.plain(table);
        console().print(plain);
        if (showsRemarks()) {
            List<String> shown = plain.lines().filter(line -> line.startsWith(" ")).toList();
            whole.get().lines().filter(line -> !shown.contains(line)).forEach(this::remark);
        }
    }

    public int exitCode(Outcome outcome) {
        return switch (outcome) {
            case DONE, ACCEPTED -> 0;
            case REFUSED -> exitsStrictly() ? 3 : 0;
            case UNKNOWN -> exitsStrictly() ? 4 : 0;
        };
    }

    @Override
    public void close() {
        opened.forEach(ClusterClient::close);
    }

    /// The width available to a table. It is unlimited if the output is not a terminal, and for
    /// `patronictl`.
    public int width() {
        return console().isTerminal() && !asPatronictl() ? console().columns() : Integer.MAX_VALUE;
    }
}
