package io.tamada.configuration.launch;

import java.io.FileOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;

/// The name under which `ps`, `pgrep` and monitoring systems find a program.
public final class ProcessName {

    private ProcessName() {}

    /// Replaces `java` with the name by which the launcher was started. Linux keeps 15 bytes of it.
    public static void setFromLauncher() {
        String name = System.getProperty("tamada.name");
        if (name != null) {
            try (OutputStream comm = new FileOutputStream("/proc/self/comm")) {
                comm.write(name.getBytes(StandardCharsets.UTF_8));
            } catch (IOException _) { // Without /proc, nothing lists processes by name.
            }
        }
    }
}
