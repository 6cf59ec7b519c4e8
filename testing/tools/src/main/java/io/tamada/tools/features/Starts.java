package io.tamada.tools.features;

import io.tamada.harness.Cluster;
import io.tamada.harness.Member;
import io.tamada.harness.Shell;
import io.tamada.node.TamadaNode;
import io.tamada.tools.measure.AgentCost;

/// Probes that each start a new cluster of one member.
final class Starts {

    private static final int HEALTH_CHECKS = 2000;

    private interface Use {
        double of(Member member) throws Exception;
    }

    private Starts() {}

    private static Row.Probe alone(String installation, Use use) {
        return site -> {
            Cluster cluster = site.builder(installation).members(1).build();
            Member member = cluster.members().getFirst();
            try (cluster) {
                return use.of(member);
            } finally {
                Shell.PLAIN.run("rm", "-rf", member.data());
            }
        };
    }

    private static double start(Member member) throws Exception {
        return Clock.time(member::start, () -> Stage.writes(member));
    }

    /// The time from the start without data until the first write.
    static Row.Probe first(String installation) {
        return alone(installation, Starts::start);
    }

    /// The resident memory of an agent that has served health checks, in MiB.
    static Row.Probe memory(String installation) {
        return alone(
                installation,
                member -> {
                    Clock.time(member::start, member::isPrimary);
                    for (int i = 0; i < HEALTH_CHECKS; i++) {
                        member.isPrimary();
                    }
                    return AgentCost.of(member).megabytes();
                });
    }

    /// Like [#first], for a member in this JVM.
    static Row.Probe embedded() {
        return alone(
                Rows.TAMADA,
                member -> {
                    long began = System.nanoTime();
                    try (TamadaNode _ = TamadaNode.fromConfig(member.configuration()).start()) {
                        Clock.time(() -> {}, () -> Stage.writes(member));
                        return (System.nanoTime() - began) / 1e6;
                    }
                });
    }
}
