package io.tamada.dcs.raft;

import static io.tamada.dcs.raft.RaftGroup.in;
import static io.tamada.dcs.raft.RaftGroupTest.keys;
import static io.tamada.dcs.raft.RaftGroupTest.write;
import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.dcs.KeyValueStore.Range;
import io.tamada.dcs.raft.wire.Address;
import io.tamada.ha.dcs.Precondition;
import io.tamada.ha.dcs.WriteResult;
import io.tamada.ha.model.ConfigDocument;
import io.tamada.testkit.Certificates;
import io.tamada.testkit.internal.Eventually;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Two members and a voter that use TLS, and other clients that know their password.
@Tag("full")
class RaftTlsTest {

    @TempDir @Nullable Path temporary;

    private @Nullable Certificates authority;
    private List<Address> addresses = List.of();

    @BeforeEach
    void makeFiles() throws Exception {
        Certificates ours = Certificates.authority(folder().resolve("ours"));
        replace(file("ca"), ours.ca());
        replace(file("node"), signed(ours, "node"));
        authority = ours;
        addresses = RaftGroup.freeAddresses(3);
    }

    private Path folder() {
        return Objects.requireNonNull(temporary);
    }

    private Certificates ours() {
        return Objects.requireNonNull(authority);
    }

    /// A certificate with its key, in one file.
    private static Path signed(Certificates authority, String name) throws Exception {
        return authority.sign(name, "127.0.0.1").both();
    }

    /// Puts the content of some files in the place of another at once.
    private static void replace(Path target, Path... parts) throws IOException {
        StringBuilder all = new StringBuilder();
        for (Path part : parts) {
            all.append(Files.readString(part));
        }
        Path fresh = Files.writeString(target.resolveSibling(target.getFileName() + ".new"), all);
        Files.move(fresh, target, StandardCopyOption.ATOMIC_MOVE);
    }

    private Path file(String name) {
        return folder().resolve(name + ".crt");
    }

    private static Map<String, Object> tls(Path ca, Path certificate) {
        return Map.of("cafile", ca.toString(), "certfile", certificate.toString());
    }

    private RaftSettings settings(@Nullable Address self, Map<String, Object> tls) {
        Map<String, Object> section = new HashMap<>(tls);
        section.put("partner_addrs", addresses.stream().map(Address::toString).toList());
        section.put("data_dir", folder().toString());
        section.put("password", "secret");
        if (self != null) {
            section.put("self_addr", self.toString());
        }
        return RaftSettings.of(ConfigDocument.of(section));
    }

    private RaftStore client(Map<String, Object> tls) {
        RaftSettings settings = settings(null, tls);
        return RaftProvider.client(
                settings, RaftProvider.network(settings), RaftGroup.PATHS, RaftGroup.TIME);
    }

    private RaftStore member(int member) {
        RaftSettings settings = settings(addresses.get(member), tls(file("ca"), file("node")));
        return RaftProvider.node(
                settings,
                RaftProvider.network(settings),
                GroupFormation.Quorum.MAJORITY,
                "",
                RaftGroup.PATHS,
                RaftGroup.TIME);
    }

    private RecoveringNode voter(int member) throws IOException {
        Path config = folder().resolve("voter.yml");
        Files.writeString(
                config,
                """
                raft:
                  self_addr: %s
                  partner_addrs: ['%s', '%s']
                  data_dir: %s
                  password: secret
                  cafile: %s
                  certfile: %s
                """
                        .formatted(
                                addresses.get(member),
                                addresses.get((member + 1) % 3),
                                addresses.get((member + 2) % 3),
                                folder(),
                                file("ca"),
                                file("node")));
        return Objects.requireNonNull(
                VoterMain.startNode(new String[] {config.toString()}, System.err));
    }

    private static void isKeptOut(RaftStore stranger) throws InterruptedException {
        try (stranger) {
            assertThat(stranger.range(in(1))).isInstanceOf(Range.Unknown.class);
            assertThat(stranger.put("a", "mine", Precondition.whatever(), null, in(1)))
                    .isInstanceOf(WriteResult.Unknown.class);
        }
    }

    @Test
    void a_client_without_a_certificate_from_the_ca_can_neither_read_nor_write() throws Exception {
        Certificates others = Certificates.authority(folder().resolve("others"));
        Path known = signed(ours(), "client");
        try (RaftStore first = member(0);
                RaftStore second = member(1);
                RecoveringNode _ = voter(2);
                RaftStore friend = client(tls(file("ca"), known))) {
            write(first, "a");
            assertThat(keys(second)).containsExactly("a");
            isKeptOut(client(tls(file("ca"), signed(others, "stranger"))));
            try (RaftStore distrustful = client(tls(others.ca(), known))) {
                Eventually.await(
                        "the failure is named",
                        () ->
                                distrustful
                                        .range(in(1))
                                        .toString()
                                        .contains(
                                                "TLS failure: the peer's certificate is not trusted"));
            }
            isKeptOut(client(tls(file("ca"), ours().signExpired("expired").both())));
            isKeptOut(client(Map.of()));
            assertThat(keys(friend)).containsExactly("a");
            assertThat(first.put("a", "v2", Precondition.whatever(), null, in(20)).isApplied())
                    .isTrue();
        }
    }

    @Test
    void renewed_files_take_effect_for_new_connections() throws Exception {
        Certificates next = Certificates.authority(folder().resolve("next"));
        Path known = signed(ours(), "client");
        Path renewed = signed(next, "client");
        try (RaftStore first = member(0);
                RaftStore second = member(1);
                RecoveringNode _ = voter(2)) {
            write(first, "a");
            // The new authority is known to all before anybody shows what it signed.
            replace(file("ca"), ours().ca(), next.ca());
            replace(file("node"), signed(next, "node"));
            try (RaftStore old = client(tls(file("ca"), known))) {
                assertThat(keys(old)).containsExactly("a");
            }
            replace(file("ca"), next.ca());
            isKeptOut(client(tls(next.ca(), known)));
            Files.writeString(file("node"), "half written");
            try (RaftStore friend = client(tls(next.ca(), renewed))) {
                write(friend, "b");
            }
            assertThat(keys(second)).containsExactly("a", "b");
        }
    }
}
