package io.tamada.dcs.raft;

import io.tamada.dcs.KeyPaths;
import io.tamada.dcs.KeyValueDcs;
import io.tamada.dcs.KeyValueStore;
import io.tamada.dcs.raft.wire.Caller;
import io.tamada.dcs.raft.wire.Network;
import io.tamada.dcs.raft.wire.WireTimers;
import io.tamada.ha.dcs.DcsConnection;
import io.tamada.ha.dcs.DcsProvider;
import io.tamada.ha.dcs.DistributedConfigStore;
import io.tamada.ha.dcs.StoreSetting;
import io.tamada.ha.dcs.StoreUrl;
import io.tamada.ha.model.ConfigDocument;
import io.tamada.ha.model.MemberName;
import io.tamada.ha.model.internal.Errors;
import io.tamada.ha.time.TimeSource;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import javax.naming.Context;

/// The DCS provider for embedded Raft, configured by the `raft` section.
///
/// A member with `self_addr` runs a Raft node, which votes and stores its data in `data_dir`. A
/// member without it, and every tool, is only a client of the nodes in `partner_addrs`.
public final class RaftProvider implements DcsProvider {

    @Override
    public String section() {
        return "raft";
    }

    @Override
    public List<StoreSetting> settings() {
        return RaftSettings.DESCRIBED;
    }

    @Override
    public Optional<StoreUrl> url() {
        return Optional.of(
                new StoreUrl(
                        RaftSettings.PORT,
                        "partner_addrs",
                        true,
                        null,
                        false,
                        Set.of("self_addr", "bind_addr", "partner_addrs")));
    }

    @Override
    public List<String> problems(ConfigDocument section) {
        try {
            RaftSettings.of(section).requireProtection();
            return List.of();
        } catch (IllegalArgumentException e) {
            return List.of(Errors.text(e));
        }
    }

    @Override
    public Optional<String> listenSetting(ConfigDocument section) {
        if (section.at("self_addr") == null) {
            return Optional.empty();
        }
        boolean binds = !Objects.toString(section.at("bind_addr"), "").isBlank();
        return Optional.of(binds ? "bind_addr" : "self_addr");
    }

    @Override
    public List<String> peers(ConfigDocument section) {
        return section.at("partner_addrs") instanceof List<?> partners
                ? partners.stream().map(String::valueOf).toList()
                : List.of();
    }

    @Override
    public DistributedConfigStore open(Context context) {
        return open(context, GroupFormation.Quorum.ALL, false);
    }

    @Override
    public DistributedConfigStore openForRestore(Context context) {
        return open(context, GroupFormation.Quorum.ALL, true);
    }

    @Override
    public DistributedConfigStore reopen(Context context) {
        return open(context, GroupFormation.Quorum.MAJORITY, true);
    }

    /// Opens the DCS as a Raft node or as a client.
    ///
    /// @param hasClusterData whether the member has or is restoring the cluster's PostgreSQL data.
    ///   It is false for a program that opens a node only to vote, and never writes a key
    private static DistributedConfigStore open(
            Context context, GroupFormation.Quorum quorum, boolean hasClusterData) {
        KeyPaths paths = KeyPaths.of(context.namespace(), context.scope(), context.group());
        RaftSettings settings = RaftSettings.of(context.settings());
        Network network = network(settings);
        MemberName member = context.member();
        String memberKey =
                hasClusterData && member != null
                        ? paths.absolute(KeyPaths.MEMBERS + member.value())
                        : "";
        KeyValueStore store =
                member == null || settings.self() == null
                        ? client(settings, network, paths, context.time())
                        : node(settings, network, quorum, memberKey, paths, context.time());
        return new KeyValueDcs(store, context.member(), context.timings().ttl());
    }

    static Network network(RaftSettings settings) {
        return new Network(settings.protection());
    }

    static RaftStore node(
            RaftSettings settings,
            Network network,
            GroupFormation.Quorum quorum,
            String memberKey,
            KeyPaths paths,
            TimeSource time) {
        RecoveringNode node = RecoveringNode.open(settings, network, quorum, memberKey, time);
        return new RaftStore(node, paths, time, node, settings.self());
    }

    static RaftStore client(
            RaftSettings settings, Network network, KeyPaths paths, TimeSource time) {
        Remote remote = remote(settings, network);
        return new RaftStore(remote.client(), paths, time, remote.release()::run, null);
    }

    @Override
    public DcsConnection connect(DcsConnection.Context context) {
        RaftSettings settings = RaftSettings.of(context.settings());
        Remote remote = remote(settings, network(settings));
        return new RaftConnection(remote.client(), remote.release(), context);
    }

    /// A client of voters that run in other processes, and the action that closes it.
    private record Remote(GroupClient client, Runnable release) {}

    private static Remote remote(RaftSettings settings, Network network) {
        ScheduledThreadPoolExecutor timer = WireTimers.scheduler("raft-client-timer");
        long connection = settings.timing().connection().toMillis();
        Caller caller = new Caller(network, timer, (int) Math.min(2_000, connection), connection);
        GroupClient client =
                new GroupClient(
                        caller, settings.nodes(), null, null, settings.timing().connection());
        return new Remote(
                client,
                () -> {
                    caller.close();
                    timer.shutdownNow();
                });
    }
}
