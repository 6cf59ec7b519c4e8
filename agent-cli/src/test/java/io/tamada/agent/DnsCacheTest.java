package io.tamada.agent;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.configuration.launch.DnsCache;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

/// The agent jar runs without the launcher's JVM options.
class DnsCacheTest {

    /// Compares what the JVM's resolver uses with what a member believes.
    @Test
    void the_agent_keeps_an_address_and_a_failed_lookup_for_one_second() throws Exception {
        Process agent =
                new ProcessBuilder(
                                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                                "--enable-native-access=ALL-UNNAMED",
                                "--add-exports=java.base/sun.net=ALL-UNNAMED",
                                "-cp",
                                System.getProperty("java.class.path"),
                                Reporting.class.getName())
                        .redirectErrorStream(true)
                        .start();

        assertThat(new String(agent.getInputStream().readAllBytes(), StandardCharsets.UTF_8))
                .contains("before: PT30S", "found: 1, failed: 1, after: PT1S");
    }

    static final class Reporting {

        private Reporting() {}

        public static void main(String[] arguments) {
            System.out.println("before: " + DnsCache.duration());
            Runtime.getRuntime().addShutdownHook(new Thread(Reporting::report));
            AgentMain.main(new String[] {"--version"});
        }

        private static void report() {
            try {
                Class<?> policy = Class.forName("sun.net.InetAddressCachePolicy");
                System.out.printf(
                        "found: %s, failed: %s, after: %s%n",
                        policy.getMethod("get").invoke(null),
                        policy.getMethod("getNegative").invoke(null),
                        DnsCache.duration());
            } catch (ReflectiveOperationException e) {
                throw new LinkageError("the JDK has changed its cache of names", e);
            }
        }
    }
}
