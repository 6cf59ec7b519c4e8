package io.tamada.tools.chaos.faults;

import io.tamada.harness.Shell;
import io.tamada.tools.EtcdStore;
import io.tamada.tools.Signals;
import io.tamada.tools.chaos.Fault;
import io.tamada.tools.chaos.Strike;
import io.tamada.tools.chaos.Wait;
import io.tamada.tools.chaos.cluster.Hooks;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/// What the members depend on fails: etcd, the archive and the hooks.
@NullMarked
public final class ServiceFaults {

    private static final Duration STOP_MAX = Duration.ofSeconds(20);

    public static final List<Fault> ALL =
            List.of(
                    Fault.of("store killed", s -> restartStore(s, "KILL"), Fault.Means.SERVER),
                    Fault.of(
                            "store stopped and started",
                            s -> restartStore(s, "TERM"),
                            Fault.Means.SERVER),
                    Fault.of(
                            "store frozen",
                            s -> s.freeze(s.arena().etcd().process().stream().toList()),
                            Fault.Means.SERVER),
                    Fault.latent("archive outage", ServiceFaults::closeArchive),
                    Fault.latent("hooks fail", ServiceFaults::breakHooks));

    private ServiceFaults() {}

    private static void restartStore(Strike strike, String signal)
            throws IOException, InterruptedException {
        EtcdStore etcd = strike.arena().etcd();
        List<ProcessHandle> stopping = etcd.process().stream().toList();
        Signals.send(signal, stopping);
        strike.hold();
        Signals.send("KILL", stopping);
        Wait.until(STOP_MAX, () -> stopping.stream().noneMatch(ProcessHandle::isAlive));
        synchronized (etcd) {
            etcd.start();
        }
    }

    private static void closeArchive(Strike strike) throws IOException, InterruptedException {
        strike.arena().repository().setReachable(false);
        strike.hold();
        strike.arena().repository().setReachable(true);
    }

    /// On the victim, or on all others.
    private static void breakHooks(Strike strike) throws IOException, InterruptedException {
        boolean alone = strike.random().nextBoolean();
        List<Path> breakers =
                strike.arena().machines().stream()
                        .filter(each -> each.equals(strike.victim()) == alone)
                        .map(each -> Hooks.breaker(each.member()))
                        .toList();
        strike.round().allowances().failoverIsUnpredictable();
        Shell.PLAIN.run("touch", breakers);
        strike.hold();
        Shell.PLAIN.run("rm", breakers);
    }
}
