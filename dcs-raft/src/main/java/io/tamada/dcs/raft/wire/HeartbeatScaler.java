package io.tamada.dcs.raft.wire;

import com.alipay.sofa.jraft.core.Scheduler;
import java.time.Duration;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;

/// Lets a node send heartbeats less often than was configured at startup. The consensus library
/// cannot change the interval, but gets its timers from this class.
public class HeartbeatScaler {

    /// The scaler of the node that is being started on this thread.
    public static final ScopedValue<HeartbeatScaler> OF_NODE = ScopedValue.newInstance();

    private final long heartbeatMillis;
    private volatile double stretch = 1;

    /// Creates a scaler.
    ///
    /// @param heartbeat the configured heartbeat interval
    public HeartbeatScaler(Duration heartbeat) {
        this.heartbeatMillis = heartbeat.toMillis();
    }

    /// Multiplies the heartbeat interval by this factor from now on.
    public void stretch(double times) {
        stretch = times;
    }

    /// Scales a leader timer that depends on the heartbeat interval.
    long scaled(long delay) {
        return (long) (delay * stretch);
    }

    /// Extends a delay of at most one heartbeat interval, which is the next heartbeat or the next
    /// attempt to reach a node. Longer delays are unchanged.
    private long scaledDelay(long delay, TimeUnit unit) {
        long millis = unit.toMillis(delay);
        return millis > heartbeatMillis
                ? millis
                : millis + scaled(heartbeatMillis) - heartbeatMillis;
    }

    Scheduler of(Scheduler timers) {
        return new Scheduler() {
            @Override
            public ScheduledFuture<?> schedule(Runnable command, long delay, TimeUnit unit) {
                return timers.schedule(command, scaledDelay(delay, unit), TimeUnit.MILLISECONDS);
            }

            @Override
            public ScheduledFuture<?> scheduleAtFixedRate(
                    Runnable command, long initialDelay, long period, TimeUnit unit) {
                return timers.scheduleAtFixedRate(command, initialDelay, period, unit);
            }

            @Override
            public ScheduledFuture<?> scheduleWithFixedDelay(
                    Runnable command, long initialDelay, long delay, TimeUnit unit) {
                return timers.scheduleWithFixedDelay(command, initialDelay, delay, unit);
            }

            @Override
            public void shutdown() {
                timers.shutdown();
            }
        };
    }
}
