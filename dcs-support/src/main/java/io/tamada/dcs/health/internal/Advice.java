package io.tamada.dcs.health.internal;

import io.tamada.ha.model.MemberName;
import io.tamada.ha.model.MemberStatus;
import io.tamada.ha.model.internal.Values;
import java.util.Comparator;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// The commands that the verdict suggests, ready to be pasted into a shell.
record Advice(HealthFacts facts) {
    String command(String name, Object... arguments) {
        return "tamadactl "
                + name
                + Stream.concat(Stream.of(facts.cluster()), Stream.of(arguments))
                        .map(word -> " " + Values.shellWord(word.toString()))
                        .collect(Collectors.joining());
    }

    /// A leader that renews its lease is not replaced automatically, even if nobody can connect to
    /// it.
    ///
    /// @return the end of a remedy; empty for another member, and if none could take over
    String ifCutOff(MemberName member) {
        if (!facts.dcsReachable() || !facts.view().leader().isHeldBy(member)) {
            return "";
        }
        return facts.members().stream()
                .filter(other -> !other.name().equals(member) && !other.tags().noFailover())
                .map(MemberStatus::name)
                .filter(name -> HealthFacts.isRunning(facts.report(name)))
                .max(
                        Comparator.comparing((MemberName name) -> facts.report(name).position())
                                .thenComparing(name -> facts.view().sync().value().lists(name)))
                .map(best ->
                        "; if it stays cut off and keeps the leader key, run: "
                                + command("failover", "--candidate", best))
                .orElse("");
    }
}
