package io.tamada.pg;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/// Identifies a data directory on a running machine, by values that no copy of it shares.
final class DataLocation {

    private static final String BOOT_ID = readBootId();

    private DataLocation() {}

    /// Differs on every machine and after every boot; empty where the kernel does not provide it.
    static String bootId() {
        return BOOT_ID;
    }

    private static String readBootId() {
        try {
            return Files.readString(Path.of("/proc/sys/kernel/random/boot_id")).strip();
        } catch (IOException e) {
            return "";
        }
    }
}
