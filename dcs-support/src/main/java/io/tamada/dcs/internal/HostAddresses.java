package io.tamada.dcs.internal;

import io.tamada.ha.port.PlatformThreads;
import io.tamada.ha.time.Deadline;
import io.tamada.ha.time.TimeSource;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;
import java.util.concurrent.TimeUnit;

/// Resolves the names of DCS servers in the background, and keeps the last good answer for each, so
/// that a failed name server delays no request. Thread-safe.
public final class HostAddresses {
    private static final Duration REFRESH = Duration.ofSeconds(1);
    private static final int NAMES_MAX = 256;

    private static final class Name {
        List<InetAddress> addresses = List.of();
        boolean lookingUp;
        boolean failed;
        Deadline due;

        Name(Deadline due) {
            this.due = due;
        }
    }

    private final TimeSource time;
    private final SequencedMap<String, Name> names = new LinkedHashMap<>(16, 0.75f, true);

    public HostAddresses(TimeSource time) {
        this.time = time;
    }

    /// Returns the addresses of a host, and starts a lookup if one is due. Waits for it only if
    /// none is known.
    ///
    /// @return empty if the name has never been resolved
    public synchronized List<InetAddress> of(String host, Deadline by) throws InterruptedException {
        Name name = name(host);
        if (!name.lookingUp && name.due.hasPassed()) {
            PlatformThreads.start("host-lookup", () -> lookUp(host, name));
            name.lookingUp = true;
            name.due = Deadline.after(time, REFRESH);
        }
        while (name.lookingUp && name.addresses.isEmpty() && !by.hasPassed()) {
            TimeUnit.NANOSECONDS.timedWait(this, by.remaining().toNanos());
        }
        return name.addresses;
    }

    /// Returns the last good answer without a lookup; empty for none.
    public synchronized List<InetAddress> known(String host) {
        return name(host).addresses;
    }

    /// Whether a client that resolves the name itself can be expected to get this address first.
    public synchronized boolean resolvesFirstTo(String host, InetAddress address) {
        Name name = name(host);
        return !name.failed
                && !(name.lookingUp && name.due.hasPassed())
                && name.addresses.indexOf(address) == 0;
    }

    private Name name(String host) {
        Name name = names.computeIfAbsent(host, this::unresolved);
        if (names.size() > NAMES_MAX) {
            names.pollFirstEntry();
        }
        return name;
    }

    private Name unresolved(String host) {
        Name name = new Name(Deadline.after(time, Duration.ZERO));
        try {
            name.addresses = List.of(InetAddress.ofLiteral(host));
            name.due = Deadline.after(time, Duration.ofDays(1));
        } catch (IllegalArgumentException _) {
            // It needs a lookup.
        }
        return name;
    }

    private void lookUp(String host, Name name) {
        List<InetAddress> found = List.of();
        try {
            found = List.of(InetAddress.getAllByName(host));
        } catch (UnknownHostException _) {
            // Keep the known addresses, because Java does not distinguish a deleted name from a
            // failed name server.
        } finally {
            recordLookup(name, found);
        }
    }

    private synchronized void recordLookup(Name name, List<InetAddress> found) {
        name.lookingUp = false;
        name.failed = found.isEmpty();
        name.addresses = name.failed ? name.addresses : found;
        name.due = Deadline.after(time, REFRESH);
        notifyAll();
    }
}
