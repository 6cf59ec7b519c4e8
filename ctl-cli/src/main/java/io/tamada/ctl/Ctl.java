package io.tamada.ctl;

import io.tamada.client.Outcome;
import io.tamada.client.internal.ClientSettings;
import io.tamada.client.internal.ClusterAccess;
import io.tamada.client.internal.ClusterDcs;
import io.tamada.client.internal.DcsUrl;
import io.tamada.client.internal.GroupView;
import io.tamada.client.internal.HttpMemberApi;
import io.tamada.client.internal.MemberApi;
import io.tamada.ctl.output.MemberTable;
import io.tamada.ctl.output.Moments;
import io.tamada.ctl.output.OutputFormat;
import io.tamada.ctl.terminal.Console;
import io.tamada.ctl.terminal.ConsoleProgress;
import io.tamada.ctl.terminal.Dialogue;
import io.tamada.ha.dcs.DcsProviders;
import io.tamada.ha.model.ConfigDocument;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// What a command works with: the machine, the options before its name, and what follows from both,
/// made when first asked for.
public final class Ctl implements AutoCloseable {

    /// Where files that Patroni's tool wrote long ago have the store.
    private static final String OLD_STORE_URL = "dcs_api";

    private final World world;
    private final GlobalOptions options;
    private final List<ClusterDcs> opened = new ArrayList<>();
    private @Nullable ClientSettings settings;
    private @Nullable DcsProviders providers;
    private @Nullable HttpMemberApi api;

    Ctl(World world, GlobalOptions options) {
        this.world = world;
        this.options = options;
    }

    public World world() {
        return world;
    }

    public GlobalOptions options() {
        return options;
    }

    public Console console() {
        return world.console();
    }

    public Dialogue dialogue() {
        return new Dialogue(world.console());
    }

    public ClientSettings settings() {
        if (settings == null) {
            ConfigDocument document =
                    new ConfigSource(world.environment(), world.home(), providers())
                            .read(options.configFile);
            String url = options.dcsUrl;
            if (url == null) {
                url = World.variable(world.environment(), "DCS_URL");
            }
            if (url == null && document.at(OLD_STORE_URL) instanceof String old) {
                url = old;
            }
            settings =
                    url == null
                            ? new ClientSettings(document, null)
                            : new ClientSettings(withStore(document, url), store(url).section());
        }
        return settings;
    }

    /// The configuration with the store of this URL in place of all others.
    public ConfigDocument withStore(ConfigDocument document, String url) {
        return store(url).applyTo(document, providers().sections());
    }

    private DcsUrl store(String url) {
        return DcsUrl.parse(url, DcsUrl.schemes(providers()));
    }

    private DcsProviders providers() {
        if (providers == null) {
            providers = DcsProviders.visibleTo(world.stores());
        }
        return providers;
    }

    public MemberApi api() {
        if (api == null) {
            api =
                    new HttpMemberApi(
                            settings().restAccess(options.insecure),
                            new ConsoleProgress(console(), () -> ""),
                            world.time());
        }
        return api;
    }

    /// The cluster of this name, or the configured one.
    ///
    /// @param name null to take the configuration's `scope`
    /// @throws CtlError when neither names one
    String clusterName(@Nullable String name) {
        String found = name == null ? settings().scope() : name;
        if (found == null) {
            throw new CtlError(
                    "No cluster is named: give its name, or set 'scope' in the configuration");
        }
        return found;
    }

    /// Opens a cluster; it is closed with this.
    public ClusterDcs open(@Nullable String name, @Nullable Integer group) {
        ClusterDcs cluster =
                new ClusterDcs(clusterName(name), group, settings(), providers(), world.time());
        opened.add(cluster);
        return cluster;
    }

    /// For operations on this cluster.
    public ClusterAccess access(ClusterDcs cluster) {
        return access(cluster, () -> "");
    }

    /// The same, with the time before each line of progress.
    public ClusterAccess timedAccess(ClusterDcs cluster) {
        return access(cluster, () -> now() + " ");
    }

    private ClusterAccess access(ClusterDcs cluster, Supplier<String> prefix) {
        return new ClusterAccess(
                cluster,
                api(),
                world.time(),
                world.pauses(),
                new ConsoleProgress(console(), prefix));
    }

    public String now() {
        return Moments.precise(world.time().wall(), world.zone());
    }

    /// Opens the named Citus group, else the configured one.
    public ClusterDcs openGroup(@Nullable String name, @Nullable Integer group) {
        return open(name, group == null ? settings().citusGroup() : group);
    }

    /// Shows the members of a cluster, as most dialogues begin with.
    public void showMembers(ClusterDcs cluster, List<GroupView> groups) {
        MemberTable table = MemberTable.of(cluster, groups, world.zone());
        console()
                .print(
                        OutputFormat.PRETTY.render(
                                table.table(false, false, true), table.header(), true));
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
}
