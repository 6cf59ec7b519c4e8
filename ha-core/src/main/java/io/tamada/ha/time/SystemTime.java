package io.tamada.ha.time;

import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.lang.invoke.MethodHandle;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/// The system clocks: `CLOCK_BOOTTIME` if native access is enabled, and otherwise
/// `System.nanoTime`.
///
/// `System.nanoTime` stops while the host is suspended, so a resumed leader could rely on a lease
/// that expired long ago. Boot time keeps advancing.
public final class SystemTime implements TimeSource {

    private static final int CLOCK_BOOTTIME = 7;
    private static final @Nullable MethodHandle CLOCK_GETTIME = link(CLOCK_BOOTTIME);

    /// Creates a time source. All instances return the same readings.
    public SystemTime() {}

    /// @return null if this clock is unavailable; only Linux has it
    @SuppressWarnings("restricted")
    static @Nullable MethodHandle link(int clock) {
        try {
            Linker linker = Linker.nativeLinker();
            MethodHandle reader =
                    linker.downcallHandle(
                            linker.defaultLookup().find("clock_gettime").orElseThrow(),
                            FunctionDescriptor.of(
                                    ValueLayout.JAVA_INT,
                                    ValueLayout.JAVA_INT,
                                    ValueLayout.ADDRESS),
                            Linker.Option.critical(true));
            long _ = read(reader, clock);
            return reader;
        } catch (RuntimeException | Error e) {
            return null;
        }
    }

    /// Whether the clock includes time during which the host was suspended.
    public static boolean countsSuspend() {
        return CLOCK_GETTIME != null;
    }

    @Override
    public long nanos() {
        MethodHandle reader = CLOCK_GETTIME;
        return reader == null ? System.nanoTime() : read(reader, CLOCK_BOOTTIME);
    }

    private static long read(MethodHandle reader, int clock) {
        // A timespec on the heap: seconds and nanoseconds, each a long on 64-bit hosts.
        long[] spec = new long[2];
        try {
            int failed = (int) reader.invokeExact(clock, MemorySegment.ofArray(spec));
            if (failed != 0) {
                throw new IllegalStateException("clock_gettime(" + clock + ") failed");
            }
        } catch (RuntimeException | Error e) {
            throw e;
        } catch (Throwable e) {
            throw new IllegalStateException(e);
        }
        return spec[0] * 1_000_000_000L + spec[1];
    }

    @Override
    public Instant wall() {
        return Instant.now();
    }

    /// The system clocks for code that does not measure a lease. This clock does not count the time
    /// for which the host is suspended, but it needs no native access, which is slow to initialize
    /// and makes the JVM warn.
    public static final class WithoutSuspendTime implements TimeSource {

        /// Creates a time source.
        public WithoutSuspendTime() {}

        @Override
        public long nanos() {
            return System.nanoTime();
        }

        @Override
        public Instant wall() {
            return Instant.now();
        }
    }
}
