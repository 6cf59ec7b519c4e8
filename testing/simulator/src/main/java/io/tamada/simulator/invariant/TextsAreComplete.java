package io.tamada.simulator.invariant;

import io.tamada.ha.HaNode;
import io.tamada.ha.JournalEntry;
import io.tamada.ha.policy.Decision;
import io.tamada.ha.policy.Observation;
import io.tamada.simulator.world.AgentProcess;
import io.tamada.simulator.world.Machine;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// No journal entry or alarm shows `null` where a value is missing.
public final class TextsAreComplete extends Watching {

    private static final Pattern NULL = Pattern.compile("\\bnull\\b");

    public TextsAreComplete(Judgement judgement) {
        super(judgement);
    }

    /// Checks what the member's previous decision has left.
    @Override
    public void decided(Machine machine, Observation seen, Decision decision) {
        AgentProcess agent = machine.agent();
        HaNode node = agent == null ? null : agent.node();
        if (node == null) {
            return;
        }
        check(machine, node.status().alarm());
        for (JournalEntry entry : node.journal(1)) {
            check(machine, entry.decision());
            check(machine, entry.seen());
            check(machine, entry.outcome());
            entry.because().forEach(text -> check(machine, text));
        }
    }

    private void check(Machine machine, @Nullable String text) {
        if (text != null && text.contains("null") && NULL.matcher(text).find()) {
            violated(machine.name() + " says: " + text);
        }
    }
}
