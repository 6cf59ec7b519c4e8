package io.tamada.agent;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The messages that systemd receives, on a real datagram socket.
class SystemdNotifierTest {

    @TempDir private Path directory;

    @Test
    void each_state_is_one_message() throws Throwable {
        hearsAll(directory.resolve("notify").toString());
    }

    @Test
    void a_leading_at_sign_selects_the_abstract_namespace() throws Throwable {
        hearsAll("@tamada-notice-" + ProcessHandle.current().pid());
    }

    private static void hearsAll(String path) throws Throwable {
        try (NotifySocket manager = new NotifySocket(path)) {
            SystemdNotifier notice = new SystemdNotifier(path);
            notice.ready();
            assertThat(manager.next()).isEqualTo("READY=1");
            notice.reloading();
            String first = manager.next();
            notice.reloading();
            assertThat(first).matches("RELOADING=1\nMONOTONIC_USEC=[1-9]\\d+");
            assertThat(micros(manager.next())).isGreaterThanOrEqualTo(micros(first));
            notice.ready();
            notice.stopping();
            assertThat(manager.next()).isEqualTo("READY=1");
            assertThat(manager.next()).isEqualTo("STOPPING=1");
            assertThat(manager.next()).isEmpty();
        }
    }

    private static long micros(String message) {
        return Long.parseLong(message.substring(message.lastIndexOf('=') + 1));
    }

    @Test
    void a_message_without_a_listener_is_dropped() throws Throwable {
        String path = directory.resolve("late").toString();
        SystemdNotifier notice = new SystemdNotifier(path);
        notice.ready();
        try (NotifySocket manager = new NotifySocket(path)) {
            notice.stopping();
            assertThat(manager.next()).isEqualTo("STOPPING=1");
            assertThat(manager.next()).isEmpty();
        }
    }

    @Test
    void nothing_is_sent_without_an_address_or_to_a_truncated_one() throws Throwable {
        String name = "@tamada-long-" + ProcessHandle.current().pid();
        String longest = name + "x".repeat(107 - name.length());
        try (NotifySocket manager = new NotifySocket(longest)) {
            new SystemdNotifier(null).ready();
            new SystemdNotifier(longest + "x".repeat(100)).ready();
            new SystemdNotifier(longest).stopping();
            assertThat(manager.next()).isEqualTo("STOPPING=1");
            assertThat(manager.next()).isEmpty();
        }
    }
}
