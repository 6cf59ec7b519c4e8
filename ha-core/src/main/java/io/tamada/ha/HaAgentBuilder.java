package io.tamada.ha;

import io.tamada.ha.dcs.DistributedConfigStore;
import io.tamada.ha.dcs.internal.LeaseKeeper;
import io.tamada.ha.journal.JournalSink;
import io.tamada.ha.model.ClusterSettings;
import io.tamada.ha.model.ConfigDocument;
import io.tamada.ha.model.Finding;
import io.tamada.ha.model.MemberSettings;
import io.tamada.ha.policy.HaPolicy;
import io.tamada.ha.policy.Observation;
import io.tamada.ha.policy.Step;
import io.tamada.ha.port.Mailbox;
import io.tamada.ha.port.PeerClient;
import io.tamada.ha.port.PostgresControl;
import io.tamada.ha.port.Threads;
import io.tamada.ha.port.Watchdog;
import io.tamada.ha.port.internal.RecordStorage;
import io.tamada.ha.runtime.EngineContext;
import io.tamada.ha.runtime.WakeUpQueue;
import io.tamada.ha.time.SystemTime;
import io.tamada.ha.time.TimeSource;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Builds an [HaAgent]. Components without a default are required.
public final class HaAgentBuilder {

    private @Nullable String scope;
    private @Nullable MemberSettings member;
    private @Nullable DistributedConfigStore store;
    private @Nullable PostgresControl postgres;
    private @Nullable PeerClient peers;
    private Watchdog watchdog = Watchdog.NONE;
    private TimeSource time = new SystemTime();
    private Threads threads = Threads.platform();
    private @Nullable Supplier<Mailbox> mailboxes;
    private Function<Observation, Step> policy = new HaPolicy()::decide;
    private ConfigDocument config = ConfigDocument.EMPTY;
    private JournalSink journal = JournalSink.NONE;
    private @Nullable RecordStorage records;
    private String software = "tamada";
    private final List<Supplier<List<Finding>>> problems = new ArrayList<>();

    HaAgentBuilder() {}

    /// Sets the cluster name. Required.
    public HaAgentBuilder scope(String value) {
        scope = value;
        return this;
    }

    /// Sets the name, addresses and options of this member. Required.
    public HaAgentBuilder member(MemberSettings value) {
        member = value;
        return this;
    }

    /// Sets the DCS that holds the cluster state. Required. The agent closes it.
    public HaAgentBuilder store(DistributedConfigStore value) {
        store = value;
        return this;
    }

    /// Sets the control of the local PostgreSQL instance. Required. The agent closes it, which does
    /// not stop the server.
    public HaAgentBuilder postgres(PostgresControl value) {
        postgres = value;
        return this;
    }

    /// Sets the client for requests to other members. Required. The agent closes it.
    public HaAgentBuilder peers(PeerClient value) {
        peers = value;
        return this;
    }

    /// Sets the watchdog. Default: none.
    public HaAgentBuilder watchdog(Watchdog value) {
        watchdog = value;
        return this;
    }

    /// Sets the time source. Default: the system clocks.
    public HaAgentBuilder time(TimeSource value) {
        time = value;
        return this;
    }

    /// Sets the thread factory. Default: [Threads#platform].
    public HaAgentBuilder threads(Threads value) {
        threads = value;
        return this;
    }

    /// Sets the mailbox factory, for simulations. Default: queues that use the agent's time source.
    public HaAgentBuilder mailboxes(Supplier<Mailbox> value) {
        mailboxes = value;
        return this;
    }

    /// Sets the policy, for recording and mutation testing. Default: [HaPolicy].
    ///
    /// @hidden
    @SuppressWarnings("InvalidBlockTag") // Error Prone does not know this standard tag.
    public HaAgentBuilder policy(Function<Observation, Step> value) {
        policy = value;
        return this;
    }

    /// Sets the initial dynamic configuration. It is used to bootstrap a new cluster, and applies
    /// until the DCS has been read. With `PostgresManager`, a member that has run before uses the
    /// copy in its data directory instead.
    public HaAgentBuilder config(ConfigDocument value) {
        config = value;
        return this;
    }

    /// Sets an additional destination for the in-memory journal. Default: none.
    ///
    /// @hidden
    @SuppressWarnings("InvalidBlockTag") // Error Prone does not know this standard tag.
    public HaAgentBuilder journal(JournalSink value) {
        journal = value;
        return this;
    }

    /// Sets where the member stores its record of the cluster state. Default: the storage that the
    /// PostgreSQL control provides.
    ///
    /// @hidden
    @SuppressWarnings("InvalidBlockTag") // Error Prone does not know this standard tag.
    public HaAgentBuilder records(RecordStorage value) {
        records = value;
        return this;
    }

    /// Sets the software name and version published in the member key, for example `shop 1.2.0`.
    public HaAgentBuilder software(String value) {
        software = value;
        return this;
    }

    /// Adds a source of alarms. It is called in every HA cycle and must return immediately.
    public HaAgentBuilder problems(Supplier<List<Finding>> source) {
        problems.add(source);
        return this;
    }

    /// Builds the agent without starting it.
    ///
    /// @throws IllegalStateException if a required component is missing
    public HaAgent build() {
        MemberSettings me = requireSet(member, "member");
        DistributedConfigStore dcs = requireSet(store, "store");
        TimeSource clock = time;
        // After a host suspend, the lease must be checked at once. Other wake-ups can wait longer.
        Supplier<Mailbox> boxes =
                mailboxes != null
                        ? mailboxes
                        : () -> new WakeUpQueue(clock, Duration.ofSeconds(10));
        Mailbox renewals =
                mailboxes != null ? mailboxes.get() : new WakeUpQueue(clock, Duration.ofSeconds(1));
        RecordStorage storage =
                records != null ? records : requireSet(postgres, "postgres").newRecordStorage();
        ConfigDocument initial = storage.readConfig().orElse(config);
        LeaseKeeper keeper =
                new LeaseKeeper(
                        dcs,
                        clock,
                        ClusterSettings.of(initial).timings().ttl(),
                        watchdog::safetyMargin);
        List<Supplier<List<Finding>>> sources = List.copyOf(problems);
        EngineContext context =
                new EngineContext(
                        requireSet(scope, "scope"),
                        me.name(),
                        dcs,
                        keeper,
                        requireSet(postgres, "postgres"),
                        requireSet(peers, "peers"),
                        watchdog,
                        clock,
                        threads,
                        boxes.get(),
                        renewals,
                        boxes,
                        policy,
                        journal,
                        initial,
                        storage,
                        () -> sources.stream().flatMap(source -> source.get().stream()).toList());
        return new HaAgent(context, me, software);
    }

    private static <T> T requireSet(@Nullable T value, String name) {
        if (value == null) {
            throw new IllegalStateException(
                    "cannot build the agent: a required component is missing; call "
                            + name
                            + "(…)");
        }
        return value;
    }
}
