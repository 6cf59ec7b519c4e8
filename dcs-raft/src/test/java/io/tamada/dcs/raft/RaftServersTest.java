package io.tamada.dcs.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.dcs.KeyPaths;
import io.tamada.ha.dcs.DcsProvider;
import io.tamada.ha.dcs.DistributedConfigStore;
import io.tamada.ha.dcs.StoreServers;
import io.tamada.ha.model.ClusterSettings;
import io.tamada.ha.model.ConfigDocument;
import io.tamada.ha.model.MemberName;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
class RaftServersTest {

    @Test
    void a_partner_is_absent_if_its_member_has_no_key_or_it_does_not_respond(@TempDir Path folder)
            throws Exception {
        try (RaftGroup group = RaftGroup.started(3, folder);
                RaftStore neighbor =
                        group.client("secret", KeyPaths.of("/service", "other", null))) {
            Set<MemberName> both = Set.of(MemberName.of("m1"), MemberName.of("m2"));
            assertThat(absent(group.store(0), both)).isEmpty();
            assertThat(absent(group.store(0), Set.of(MemberName.of("m1"))))
                    .containsExactly(group.address(2).toString());
            assertThat(absent(neighbor, Set.of())).as("for another cluster").isEmpty();

            group.stop(1);
            assertThat(absent(group.store(0), both)).containsExactly(group.address(1).toString());
        }
    }

    @Test
    void a_node_is_awaited_only_if_its_member_has_the_cluster_data(@TempDir Path folder)
            throws Exception {
        RaftProvider provider = new RaftProvider();
        assertThat(isAwaited(provider::open, folder.resolve("serves"))).isFalse();
        assertThat(isAwaited(provider::openForRestore, folder.resolve("restores"))).isTrue();
        assertThat(isAwaited(provider::reopen, folder.resolve("has-data"))).isTrue();
    }

    private static boolean isAwaited(
            Function<DcsProvider.Context, DistributedConfigStore> opening, Path directory)
            throws InterruptedException {
        String address = RaftGroup.freeAddresses(1).getFirst().toString();
        try (DistributedConfigStore _ =
                        opening.apply(
                                context(
                                        "voter",
                                        Map.of(
                                                "self_addr",
                                                address,
                                                "data_dir",
                                                directory.toString())));
                DistributedConfigStore other =
                        new RaftProvider()
                                .open(
                                        context(
                                                "other",
                                                Map.of("partner_addrs", List.of(address))))) {
            StoreServers servers = other.servers().orElseThrow();
            assertThat(servers.list(RaftGroup.in(30)))
                    .isInstanceOf(StoreServers.Listing.Seen.class);
            return !servers.absent(Set.of(), RaftGroup.in(30)).isEmpty();
        }
    }

    private static DcsProvider.Context context(String member, Map<String, ?> section) {
        return new DcsProvider.Context(
                ConfigDocument.of(section),
                "/service",
                "demo",
                MemberName.of(member),
                null,
                ClusterSettings.of(ConfigDocument.EMPTY).timings(),
                RaftGroup.TIME);
    }

    private static List<String> absent(RaftStore store, Set<MemberName> present)
            throws InterruptedException {
        return store.servers().orElseThrow().absent(present, RaftGroup.in(30));
    }
}
