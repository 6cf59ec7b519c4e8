package io.tamada.testkit;

import io.tamada.ha.HaAgent;
import io.tamada.ha.HaAgentBuilder;
import io.tamada.ha.model.MemberSettings;
import io.tamada.ha.port.internal.NoPeers;
import io.tamada.ha.time.SystemTime;
import io.tamada.ha.time.TimeSource;
import io.tamada.testkit.internal.IdlePostgres;
import io.tamada.testkit.internal.InMemoryStore;
import io.tamada.testkit.internal.StoreNetwork;
import io.tamada.testkit.internal.Waiter;
import java.time.Duration;

/// An agent with a store and a server of its own, and nobody else.
final class LoneAgent {

    private LoneAgent() {}

    /// @param work how long each task of its server takes
    static HaAgentBuilder builder(MemberSettings member, Duration work) {
        TimeSource time = new SystemTime();
        Waiter waiter = Waiter.sleeping(time);
        return HaAgent.builder()
                .scope("alone")
                .member(member)
                .store(
                        new InMemoryStore(time)
                                .dcs(
                                        member.name(),
                                        Duration.ofSeconds(30),
                                        waiter,
                                        StoreNetwork.PERFECT))
                .postgres(new IdlePostgres(IdlePostgres.Work.taking(work)))
                .peers(new NoPeers());
    }
}
