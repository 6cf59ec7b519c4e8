package io.tamada.node;

import io.tamada.ha.model.Tags;
import io.tamada.ha.model.internal.Values;
import java.util.ArrayList;
import java.util.List;

/// Finds conflicting tags. The messages are Patroni's, because external tools search for them.
final class TagConflicts {

    private TagConflicts() {}

    static List<String> of(Tags tags) {
        List<String> found = new ArrayList<>();
        check(tags, "nofailover", "failover_priority", found);
        check(tags, "nosync", "sync_priority", found);
        return found;
    }

    private static void check(Tags tags, String flag, String priority, List<String> found) {
        Object flagValue = tags.all().get(flag);
        Object priorityValue = tags.all().get(priority);
        if (flagValue == null || priorityValue == null) {
            return;
        }
        boolean flagged = Values.bool(flagValue).orElse(false);
        long number = Values.integer(priorityValue).orElse(1);
        if (flagged == (number > 0)) {
            String word = flagged ? "True" : "False";
            found.add(
                    "Conflicting configuration between "
                            + flag
                            + ": "
                            + word
                            + " and "
                            + priority
                            + ": "
                            + priorityValue
                            + ". Defaulting to "
                            + flag
                            + ": "
                            + word);
        }
    }
}
