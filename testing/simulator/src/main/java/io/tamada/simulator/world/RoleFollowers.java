package io.tamada.simulator.world;

import io.tamada.ha.HaEvent;
import io.tamada.ha.HaListener;
import java.util.Set;
import java.util.TreeSet;

/// Whoever follows the role of one agent, and believes only what that agent has told them.
public final class RoleFollowers implements HaListener {
    public static final String CALLBACKS = "the callbacks";

    private final Set<String> believing = new TreeSet<>();

    @Override
    public void on(HaEvent event) {
        switch (event) {
            case HaEvent.LeaseAcquired _ -> told("a listener for the lease", true);
            case HaEvent.LeaseLost _ -> told("a listener for the lease", false);
            case HaEvent.RoleChanged changed ->
                    told("a listener for the role", changed.after().isPrimary());
            default -> {}
        }
    }

    void told(String follower, boolean leads) {
        if (leads) {
            believing.add(follower);
        } else {
            believing.remove(follower);
        }
    }

    /// Returns those who believe that the member leads.
    public Set<String> believing() {
        return new TreeSet<>(believing);
    }
}
