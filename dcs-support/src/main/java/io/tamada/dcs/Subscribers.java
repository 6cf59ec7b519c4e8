package io.tamada.dcs;

import io.tamada.ha.dcs.Subscription;
import io.tamada.ha.dcs.WakeUps;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

/// The listeners for changes in a DCS.
public final class Subscribers {

    /// One subscription. A listener may be registered twice, and each subscription ends separately.
    private static final class Subscriber {
        private final WakeUps wakeUps;

        Subscriber(WakeUps wakeUps) {
            this.wakeUps = wakeUps;
        }
    }

    private final List<Subscriber> all = new CopyOnWriteArrayList<>();

    /// Creates an empty set of listeners.
    public Subscribers() {
        // No initialization is needed.
    }

    /// Adds a listener until the returned subscription is closed.
    public Subscription add(WakeUps wakeUps) {
        Subscriber own = new Subscriber(wakeUps);
        all.add(own);
        return () -> all.remove(own);
    }

    public boolean isEmpty() {
        return all.isEmpty();
    }

    /// Delivers hints to all listeners.
    public void tell(Collection<WakeUps.Hint> hints) {
        for (Subscriber subscriber : all) {
            hints.forEach(subscriber.wakeUps::wake);
        }
    }

    public void tell(WakeUps.Hint hint) {
        tell(List.of(hint));
    }
}
