package io.tamada.pg.action;

import io.tamada.ha.dcs.Subscription;
import io.tamada.ha.model.internal.Errors;
import io.tamada.ha.port.internal.ServerAction;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/// Performs every [Action], unless a pause forbids it, and reports it to the journal. Thread-safe:
/// an effect runs on the caller's thread.
public final class Actions {

    private static final System.Logger LOG = System.getLogger(Actions.class.getName());
    private static final int LISTED_MAX = 20;

    private final BooleanSupplier paused;
    private final List<Consumer<ServerAction>> journals = new CopyOnWriteArrayList<>();

    public Actions(BooleanSupplier paused) {
        this.paused = paused;
    }

    public Subscription reportTo(Consumer<ServerAction> journal) {
        journals.add(journal);
        return () -> journals.remove(journal);
    }

    /// Runs an effect, unless a pause forbids it.
    ///
    /// @param why the reason, for the journal
    /// @return the affected slots, processes or paths; empty if there was nothing to do, or if a
    ///   pause forbids the action
    public <E extends Exception> List<String> perform(Action action, String why, Effect<E> effect)
            throws E {
        if (action.inPause() == Action.InPause.WITHHELD && paused.getAsBoolean()) {
            return List.of();
        }
        List<String> affected;
        try {
            affected = effect.run();
        } catch (Exception e) {
            report(new ServerAction(action.id(), action.text(), why, Errors.text(e)));
            throw e;
        }
        if (!affected.isEmpty()) {
            report(
                    new ServerAction(
                            action.id(),
                            action.text() + ": " + abbreviatedList(affected),
                            why,
                            null));
        }
        return affected;
    }

    private static String abbreviatedList(List<String> all) {
        return all.size() <= LISTED_MAX
                ? String.join(", ", all)
                : "%s and %d more"
                        .formatted(
                                String.join(", ", all.subList(0, LISTED_MAX)),
                                all.size() - LISTED_MAX);
    }

    private void report(ServerAction done) {
        if (journals.isEmpty()) {
            // Without an engine, there is no journal to log it.
            LOG.log(System.Logger.Level.WARNING, "{0} ({1})", done.text(), done.because());
        }
        journals.forEach(journal -> journal.accept(done));
    }
}
