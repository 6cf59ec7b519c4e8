package io.tamada.agent;

import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;

/// Changes inherited process state that Java has no API for, through the C library.
final class ProcessState {

    private ProcessState() {}

    /// Stops ignoring a signal. The signal gets a no-op handler, because the default action would
    /// terminate the process before the caller has installed its own.
    ///
    /// @return false if native access is denied
    static boolean stopIgnoring(int signal) {
        return Linker.nativeLinker()
                .defaultLookup()
                .find("getpid")
                .filter(harmless ->
                        call(
                                "signal",
                                FunctionDescriptor.of(
                                        ValueLayout.ADDRESS,
                                        ValueLayout.JAVA_INT,
                                        ValueLayout.ADDRESS),
                                signal,
                                harmless))
                .isPresent();
    }

    /// Sets an environment variable for this process and its children. Call it before the first use
    /// of the environment, when Java copies it.
    ///
    /// @return false if native access is denied
    static boolean setVariable(String name, String value) {
        try (Arena arena = Arena.ofConfined()) {
            return call(
                    "setenv",
                    FunctionDescriptor.of(
                            ValueLayout.JAVA_INT,
                            ValueLayout.ADDRESS,
                            ValueLayout.ADDRESS,
                            ValueLayout.JAVA_INT),
                    arena.allocateFrom(name),
                    arena.allocateFrom(value),
                    1);
        }
    }

    @SuppressWarnings("restricted")
    private static boolean call(String function, FunctionDescriptor type, Object... arguments) {
        try {
            Linker linker = Linker.nativeLinker();
            MemorySegment address = linker.defaultLookup().findOrThrow(function);
            Object _ = linker.downcallHandle(address, type).invokeWithArguments(arguments);
            return true;
        } catch (Throwable _) {
            return false;
        }
    }
}
