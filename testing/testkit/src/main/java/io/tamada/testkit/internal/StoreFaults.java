package io.tamada.testkit.internal;

import io.tamada.ha.dcs.WakeUps;
import java.time.Duration;

/// A [StoreNetwork] whose faults a test controls. Thread-safe.
public final class StoreFaults implements StoreNetwork {

    private volatile boolean unreachable;
    private volatile boolean losesHints;
    private volatile Duration latency = Duration.ZERO;
    private int repliesToLose;

    /// Creates a network without faults.
    public StoreFaults() {}

    /// Drops all requests and hints.
    public void unreachable(boolean value) {
        unreachable = value;
    }

    /// Drops hints, but delivers requests.
    public void loseHints(boolean value) {
        losesHints = value;
    }

    /// Drops the responses to the next calls, which are still executed.
    public synchronized void loseReplies(int howMany) {
        repliesToLose = howMany;
    }

    /// Sets the one-way latency of every call.
    public void latency(Duration oneWay) {
        latency = oneWay;
    }

    @Override
    public synchronized Fate fate(Call call) {
        if (unreachable) {
            return new Fate.RequestLost();
        }
        if (repliesToLose > 0) {
            repliesToLose--;
            return new Fate.ReplyLost(latency);
        }
        return new Fate.Delivered(latency, latency);
    }

    @Override
    public boolean delivers(WakeUps.Hint hint) {
        return !unreachable && !losesHints;
    }
}
