package io.tamada.dcs.raft.wire;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.io.tls.PemTls;
import io.tamada.testkit.Certificates;
import io.tamada.testkit.internal.FreePorts;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// While a password or TLS is being changed, nodes in adjacent steps of the change connect in both
/// directions, and no others do.
class ConnectionSecurityTest {
    @TempDir private Path folder;

    private static ConnectionSecurity passwords(String... all) {
        return new ConnectionSecurity(Stream.of(all).map(GroupSecret::of).toList(), null, true);
    }

    private static boolean connects(ConnectionSecurity from, ConnectionSecurity to) {
        Address at = new Address("127.0.0.1", FreePorts.next());
        try (Listener listener = Listener.bind(new Network(to), at)) {
            listener.start();
            return new Network(from).tryConnection(at) == null;
        }
    }

    private static void assertRounds(ConnectionSecurity... rounds) {
        for (int i = 1; i < rounds.length; i++) {
            assertThat(connects(rounds[i], rounds[i - 1])).as("from round %d", i).isTrue();
            assertThat(connects(rounds[i - 1], rounds[i])).as("to round %d", i).isTrue();
        }
        assertThat(connects(rounds[0], rounds[rounds.length - 1])).isFalse();
        assertThat(connects(rounds[rounds.length - 1], rounds[0])).isFalse();
    }

    @Test
    void a_password_is_changed_or_added() {
        assertRounds(
                passwords("old"),
                passwords("old", "new"),
                passwords("new", "old"),
                passwords("new"));
        assertRounds(passwords(""), passwords("", "new"), passwords("new"));
    }

    @Tag("full")
    @Test
    void tls_is_turned_on() throws Exception {
        Certificates authority = Certificates.authority(folder);
        Path both = authority.sign("node", "127.0.0.1").both();
        SSLContext tls = new PemTls("raft", authority.ca(), both, both, true).renewingContext();
        ConnectionSecurity before = passwords("secret");
        assertRounds(
                before,
                new ConnectionSecurity(before.secrets(), () -> tls, true),
                new ConnectionSecurity(before.secrets(), () -> tls, false));
    }

    @Test
    void only_connections_with_a_revoked_password_are_closed() throws Exception {
        Address at = new Address("127.0.0.1", FreePorts.next());
        try (Listener listener = Listener.bind(new Network(passwords("old", "new")), at)) {
            listener.start();
            Network network = new Network(passwords("old"));
            try (Link old = network.connect(at, 20_000)) {
                network.setProtection(passwords("new"));
                try (Link current = network.connect(at, 20_000)) {
                    assertThat(old.isOpen()).isTrue();
                    network.closeOutdated();
                    assertThat(List.of(old.isOpen(), current.isOpen()))
                            .containsExactly(false, true);
                }
            }
        }
    }
}
