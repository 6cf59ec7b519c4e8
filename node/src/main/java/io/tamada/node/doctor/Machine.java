package io.tamada.node.doctor;

import java.nio.file.Path;
import java.util.Map;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/// Information about the host from the operating system.
public interface Machine {

    /// Returns the bytes available to this user on the file system that contains, or will contain,
    /// a path; empty if unknown.
    OptionalLong usableBytes(Path path);

    /// Returns the hard limits of this process by their names in `/proc/self/limits`. Unlimited
    /// resources are omitted.
    Map<String, Long> hardLimits();

    /// Tries the lease guard, and returns why it cannot be started; null if it can.
    @Nullable String leaseGuardFailure(Path dataDir);
}
