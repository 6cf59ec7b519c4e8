package io.tamada.agent;

import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;

/// Changes what this process has inherited and Java cannot change, through the C library.
final class ProcessState {

    private ProcessState() {}

    /// Stops ignoring a signal. The signal gets a handler that does nothing, because the default
    /// action would end the process before the caller has installed its own.
    ///
    /// @return false where native calls are not permitted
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

    /// Sets a variable for this process and its children. Java copies the environment at its first
    /// use, so this has to come before that.
    ///
    /// @return false where native calls are not permitted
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
