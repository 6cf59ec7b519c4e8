package io.tamada.ha.runtime;

import io.tamada.ha.dcs.DistributedConfigStore;
import io.tamada.ha.dcs.internal.LeaseKeeper;
import io.tamada.ha.journal.JournalSink;
import io.tamada.ha.model.ConfigDocument;
import io.tamada.ha.model.Finding;
import io.tamada.ha.model.MemberName;
import io.tamada.ha.policy.Observation;
import io.tamada.ha.policy.Step;
import io.tamada.ha.port.Mailbox;
import io.tamada.ha.port.PeerClient;
import io.tamada.ha.port.PostgresControl;
import io.tamada.ha.port.Threads;
import io.tamada.ha.port.Watchdog;
import io.tamada.ha.port.internal.RecordStorage;
import io.tamada.ha.time.TimeSource;
import java.util.List;
import java.util.function.Function;
import java.util.function.Supplier;

/// The dependencies of the engine.
///
/// @param mailboxes creates mailboxes for threads that wait for the engine
/// @param ownConfig the initial configuration: the cached one, or else the bootstrap configuration
/// @param problems reports problems other than those of the DCS and of PostgreSQL
public record EngineContext(
        String scope,
        MemberName name,
        DistributedConfigStore store,
        LeaseKeeper keeper,
        PostgresControl postgres,
        PeerClient peers,
        Watchdog watchdog,
        TimeSource time,
        Threads threads,
        Mailbox mailbox,
        Mailbox renewals,
        Supplier<Mailbox> mailboxes,
        Function<Observation, Step> policy,
        JournalSink journal,
        ConfigDocument ownConfig,
        RecordStorage records,
        Supplier<List<Finding>> problems) {}
