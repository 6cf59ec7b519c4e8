package io.tamada.tools.chaos;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/// The members' wall clocks, which can be stepped individually. libfaketime is preloaded and adds
/// an offset that it reads from a file.
///
/// @param library the path of libfaketime; if empty, all members use the system clock
/// @param folder the directory of the offset files
public record Clocks(String library, Path folder) {

    boolean canBeStepped() {
        return !library.isEmpty();
    }

    /// Returns the command prefix that runs a program with a member's clock.
    public List<String> enter(int member) throws IOException {
        if (!canBeStepped()) {
            return List.of();
        }
        step(member, 0);
        // Only the wall clock is faked. Leases use the monotonic clock, which stays correct.
        return List.of(
                "env",
                "LD_PRELOAD=" + library,
                "FAKETIME_TIMESTAMP_FILE=" + file(member),
                "FAKETIME_CACHE_DURATION=1",
                "FAKETIME_DONT_FAKE_MONOTONIC=1",
                // Otherwise waits on the monotonic clock return immediately.
                "FAKETIME_FORCE_MONOTONIC_FIX=0",
                "NO_FAKE_STAT=1");
    }

    /// Sets the offset of a member's clock from the real time; it may be negative.
    public void step(int member, int seconds) throws IOException {
        Path file = file(member);
        Path next = file.resolveSibling(file.getFileName() + ".next");
        Files.createDirectories(folder);
        Files.writeString(next, "%+d".formatted(seconds));
        Files.move(next, file, java.nio.file.StandardCopyOption.ATOMIC_MOVE);
    }

    private Path file(int member) {
        return folder.resolve("pg" + (member + 1));
    }
}
