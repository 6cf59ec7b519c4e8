package io.tamada.ha.policy;

import java.util.Collections;
import java.util.EnumSet;
import java.util.Set;

/// Records which rules fired in the tests of the policy. Every decision that a test examines is
/// recorded here.
final class RuleHits {

    private static final Set<Rule> HITS = Collections.synchronizedSet(EnumSet.noneOf(Rule.class));

    private RuleHits() {}

    static void note(Rule rule) {
        HITS.add(rule);
    }

    static Set<Rule> sofar() {
        return EnumSet.copyOf(HITS);
    }
}
