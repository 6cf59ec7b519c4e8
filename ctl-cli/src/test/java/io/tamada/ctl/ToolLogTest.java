package io.tamada.ctl;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Runs in a child JVM, because the logging configuration is global.
class ToolLogTest {

    /// Logs as the libraries and Tamada do.
    static final class Program {

        private Program() {}

        public static void main(String[] args) throws ReflectiveOperationException {
            ToolLog.start(Map.of("LOGLEVEL", args[0]));
            // An invalid machine ID makes Netty warn while it looks for a MAC address, on any host.
            for (String netty : List.of("io.netty", "io.grpc.netty.shaded.io.netty")) {
                System.setProperty(netty + ".machineId", "invalid-for-" + netty);
                Class.forName(netty + ".channel.DefaultChannelId");
            }
            Object slf4j =
                    Class.forName("org.slf4j.LoggerFactory")
                            .getMethod("getLogger", String.class)
                            .invoke(null, "org.apache.zookeeper.ClientCnxn");
            Class.forName("org.slf4j.Logger")
                    .getMethod("error", String.class)
                    .invoke(slf4j, "from SLF4J");
            java.util.logging.Logger.getLogger("io.grpc.internal").warning("from JUL");
            System.getLogger("io.tamada.dcs").log(System.Logger.Level.WARNING, "from Tamada");
        }
    }

    private static String output(String level) throws IOException, InterruptedException {
        ProcessBuilder builder =
                new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "--enable-native-access=ALL-UNNAMED",
                        "--sun-misc-unsafe-memory-access=allow",
                        "-cp",
                        System.getProperty("java.class.path"),
                        Program.class.getName(),
                        level);
        // The JVM announces these variables on standard error.
        builder.environment().keySet().removeAll(Set.of("JAVA_TOOL_OPTIONS", "JDK_JAVA_OPTIONS"));
        Process process = builder.redirectErrorStream(true).start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(process.waitFor()).as(output).isZero();
        return output;
    }

    @ParameterizedTest
    @ValueSource(strings = {"default", "INFO"})
    void libraries_print_nothing(String level) throws IOException, InterruptedException {
        assertThat(output(level)).hasLineCount(1).contains("WARNING - from Tamada");
    }

    @Test
    void debug_includes_libraries() throws IOException, InterruptedException {
        assertThat(output("DEBUG"))
                .contains(
                        "invalid-for-io.netty",
                        "invalid-for-io.grpc.netty",
                        "from SLF4J",
                        "from JUL")
                .containsOnlyOnce("from Tamada");
    }
}
