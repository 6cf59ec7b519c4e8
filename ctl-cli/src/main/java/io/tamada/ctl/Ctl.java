package io.tamada.ctl;

import io.tamada.client.Outcome;
import io.tamada.client.internal.ClientSettings;
import io.tamada.client.internal.ClusterAccess;
import io.tamada.client.internal.ClusterDcs;
import io.tamada.client.internal.ClusterReading;
import io.tamada.client.internal.DcsUrl;
import io.tamada.client.internal.GroupView;
import io.tamada.client.internal.HttpMemberApi;
import io.tamada.client.internal.InputNames;
import io.tamada.client.internal.MemberApi;
import io.tamada.ctl.output.MemberTable;
import io.tamada.ctl.output.OutputFormat;
import io.tamada.ctl.output.TimeText;
import io.tamada.ctl.terminal.Console;
import io.tamada.ctl.terminal.ConsoleProgress;
import io.tamada.ctl.terminal.Dialogue;
import io.tamada.ha.dcs.DcsProviders;
import io.tamada.ha.model.ConfigDocument;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The context of a command: the host environment, the global options, and the settings and
/// connections that are created from them on first use.
public final class Ctl implements AutoCloseable {

    /// The key of the DCS URL in old `patronictl` configuration files.
    private static final String OLD_STORE_URL = "dcs_api";

    private final HostEnvironment host;
    private final GlobalOptions options;
    private final List<ClusterDcs> opened = new ArrayList<>();
    private @Nullable ClientSettings settings;
    private @Nullable DcsProviders providers;
    private @Nullable HttpMemberApi api;

    Ctl(HostEnvironment host, GlobalOptions options) {
        this.host = host;
        this.options = options;
    }

    public HostEnvironment host() {
        return host;
    }

    public GlobalOptions options() {
        return options;
    }

    public Console console() {
        return host.console();
    }

    public Dialogue dialogue() {
        return new Dialogue(host.console());
    }

    public ClientSettings settings() {
        if (settings == null) {
            ConfigSource source = new ConfigSource(host.environment(), host.home(), providers());
            ConfigDocument document = source.read(options.configFile);
            String url = options.dcsUrl;
            if (url == null) {
                url = HostEnvironment.variable(host.environment(), "DCS_URL");
            }
            if (url == null && document.at(OLD_STORE_URL) instanceof String old) {
                url = old;
            }
            settings =
                    url == null
                            ? new ClientSettings(
                                    source.orMemberFile(
                                            document, options.configFile, host.memberFile()),
                                    null,
                                    InputNames.COMMAND_LINE)
                            : new ClientSettings(
                                    withStore(document, url),
                                    store(url).section(),
                                    InputNames.COMMAND_LINE);
        }
        return settings;
    }

    /// Returns the configuration with the DCS of this URL in place of any other.
    public ConfigDocument withStore(ConfigDocument document, String url) {
        return store(url).applyTo(document, providers().sections());
    }

    private DcsUrl store(String url) {
        return DcsUrl.parse(url, DcsUrl.schemes(providers()));
    }

    private DcsProviders providers() {
        if (providers == null) {
            providers = DcsProviders.visibleTo(host.stores());
        }
        return providers;
    }

    public MemberApi api() {
        if (api == null) {
            api =
                    new HttpMemberApi(
                            settings().restAccess(options.insecure),
                            settings().names(),
                            new ConsoleProgress(console(), () -> ""),
                            host.time());
        }
        return api;
    }

    /// Returns the given cluster name, or the configured one.
    ///
    /// @param name null to take the configuration's `scope`
    /// @throws CtlError if neither is set
    public String clusterName(@Nullable String name) {
        String found = name == null ? settings().scope() : name;
        if (found == null) {
            throw new CtlError(
                    "No cluster name given; pass it as an argument, or set 'scope' in the configuration");
        }
        return found;
    }

    /// Opens a cluster, which is closed with this context.
    public ClusterDcs open(@Nullable String name, @Nullable Integer group) {
        ClusterDcs cluster =
                new ClusterDcs(clusterName(name), group, settings(), providers(), host.time());
        opened.add(cluster);
        return cluster;
    }

    /// Reads a cluster, and says so if the agents are the source.
    ///
    /// @param forPeople false if standard output has a format for programs
    public ClusterReading read(ClusterDcs cluster, boolean forPeople) {
        ClusterReading reading = ClusterReading.of(cluster, this::api);
        if (reading.outage() != null && forPeople) {
            console().line(ClusterReading.FROM_AGENTS);
        } else if (reading.outage() != null) {
            console().printError(ClusterReading.FROM_AGENTS);
        }
        return reading;
    }

    /// Creates the context for operations on this cluster.
    public ClusterAccess access(ClusterDcs cluster) {
        return access(cluster, () -> "");
    }

    /// Like [#access(ClusterDcs)], with a timestamp before each progress line.
    public ClusterAccess timedAccess(ClusterDcs cluster) {
        return access(cluster, () -> now() + " ");
    }

    /// Like [#access(ClusterDcs)], with a prefix before each progress line.
    public ClusterAccess access(ClusterDcs cluster, Supplier<String> prefix) {
        return new ClusterAccess(
                cluster, api(), host.time(), host.pauses(), new ConsoleProgress(console(), prefix));
    }

    public String nowInSeconds() {
        return TimeText.seconds(host.time().wall(), host.zone());
    }

    public String now() {
        return TimeText.precise(host.time().wall(), host.zone());
    }

    /// Opens the given Citus group, or the configured one.
    public ClusterDcs openGroup(@Nullable String name, @Nullable Integer group) {
        return open(name, group == null ? settings().citusGroup() : group);
    }

    /// Prints the member table, as most interactive commands do first.
    public void showMembers(ClusterDcs cluster, List<GroupView> groups) {
        MemberTable table = MemberTable.of(cluster, groups, host.zone());
        console()
                .print(
                        OutputFormat.PRETTY.render(
                                table.table(false, false, true), table.header(), true, width()));
        console().print(table.footer());
    }

    public int exitCode(Outcome outcome) {
        // Scripts written for Patroni expect 0 whenever a request could be made.
        return !options.strictExit
                ? 0
                : switch (outcome) {
                    case DONE, ACCEPTED -> 0;
                    case REFUSED -> 3;
                    case UNKNOWN -> 4;
                };
    }

    @Override
    public void close() {
        opened.forEach(ClusterDcs::close);
        if (api != null) {
            api.close();
        }
    }

    /// The columns available to a table. Programs, and users of `patronictl`, get it whole.
    public int width() {
        return console().isTerminal() && !Boolean.getBoolean("tamada.compat")
                ? console().columns()
                : Integer.MAX_VALUE;
    }
}
