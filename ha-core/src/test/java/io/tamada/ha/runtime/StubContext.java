package io.tamada.ha.runtime;

import io.tamada.ha.dcs.ScriptedStore;
import io.tamada.ha.dcs.internal.LeaseKeeper;
import io.tamada.ha.journal.JournalSink;
import io.tamada.ha.model.ConfigDocument;
import io.tamada.ha.model.MemberName;
import io.tamada.ha.policy.HaPolicy;
import io.tamada.ha.policy.Observation;
import io.tamada.ha.policy.Step;
import io.tamada.ha.port.Mailbox;
import io.tamada.ha.port.PostgresControl;
import io.tamada.ha.port.Threads;
import io.tamada.ha.port.Watchdog;
import io.tamada.ha.port.internal.NoPeers;
import io.tamada.ha.port.internal.RecordStorage;
import io.tamada.ha.time.TimeSource;
import java.time.Duration;
import java.util.List;
import java.util.function.Function;

/// An engine context without a server or other members, for testing one part of the engine.
final class StubContext {

    private static final Duration TTL = Duration.ofSeconds(30);

    private StubContext() {}

    static EngineContext of(MemberName name, TimeSource time, Mailbox mailbox) {
        return of(name, time, mailbox, Watchdog.NONE, new HaPolicy()::decide);
    }

    static EngineContext of(
            MemberName name,
            TimeSource time,
            Mailbox mailbox,
            Watchdog watchdog,
            Function<Observation, Step> policy) {
        return of(name, time, mailbox, watchdog, policy, new PostgresWithoutData());
    }

    static EngineContext of(
            MemberName name,
            TimeSource time,
            Mailbox mailbox,
            Watchdog watchdog,
            Function<Observation, Step> policy,
            PostgresControl server) {
        ScriptedStore store = new ScriptedStore();
        return new EngineContext(
                "scope",
                name,
                store,
                new LeaseKeeper(store, time, TTL),
                server,
                new NoPeers(),
                watchdog,
                time,
                Threads.platform(),
                mailbox,
                mailbox,
                () -> mailbox,
                policy,
                JournalSink.NONE,
                ConfigDocument.EMPTY,
                RecordStorage.NONE,
                List::of);
    }
}
