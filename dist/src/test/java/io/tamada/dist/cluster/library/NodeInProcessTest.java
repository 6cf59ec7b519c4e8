package io.tamada.dist.cluster.library;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.management.HotSpotDiagnosticMXBean;
import io.tamada.dist.cluster.fixture.Clusters;
import io.tamada.ha.HaEvent;
import io.tamada.ha.model.ConfigDocument;
import io.tamada.harness.Cluster;
import io.tamada.harness.Member;
import io.tamada.node.NodeException;
import io.tamada.node.TamadaNode;
import io.tamada.testkit.internal.Eventually;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/// Several nodes in the test's own JVM.
@Tag("integration")
class NodeInProcessTest {

    @TempDir private Path folder;
    @RegisterExtension private final Clusters clusters = new Clusters();

    @Test
    void nodes_detach_hand_over_and_leave_nothing_behind() throws Exception {
        Cluster cluster = clusters.pair(folder).build();
        Member one = cluster.members().getFirst();
        Member two = cluster.members().getLast();
        Set<String> properties = System.getProperties().stringPropertyNames();
        List<HaEvent> events = new CopyOnWriteArrayList<>();

        TamadaNode first = clusters.closing(TamadaNode.fromConfig(one.configuration()).start());
        Eventually.await(
                "a fenced primary",
                Cluster.TIMEOUT,
                () -> first.status().primary() && first.status().fenced());
        TamadaNode second =
                clusters.closing(
                        TamadaNode.fromConfig(two.settings().root())
                                .set("tags.rack", "b")
                                .listener(events::add)
                                .start());
        Eventually.await(
                "the standby streams",
                Cluster.TIMEOUT,
                () -> two.query("SELECT status FROM pg_stat_wal_receiver").equals("streaming"));
        assertThat(ConfigDocument.of(second.statusDocument()).at("tags", "rack")).isEqualTo("b");
        assertThat(first.metrics())
                .anyMatch(metric -> metric.name().equals("patroni_primary") && metric.value() == 1);
        List<HaEvent> later = new CopyOnWriteArrayList<>();
        clusters.closing(second.listen(later::add));

        assertThatThrownBy(() -> TamadaNode.fromConfig(one.configuration()).start())
                .isInstanceOf(NodeException.class)
                .hasMessageContaining("in use");

        two.edit("{lease_guard: perhaps}");
        assertThatThrownBy(() -> second.reload(two.settings().root()))
                .hasMessageContaining("lease_guard");
        String started = one.startTime();
        first.detach();
        TamadaNode again = clusters.closing(TamadaNode.fromConfig(one.configuration()).start());
        Eventually.await("the takeover", () -> again.status().primary());
        assertThat(one.startTime()).isEqualTo(started);

        again.close();
        assertThat(one.postmaster()).isEmpty();
        assertThat(again.awaitTermination()).isZero();
        assertThat(again.termination().toCompletableFuture()).isCompletedWithValue(0);
        Eventually.await(
                "the handover",
                () ->
                        second.status().primary()
                                && Stream.of(events, later)
                                        .allMatch(all ->
                                                all.stream()
                                                        .anyMatch(
                                                                HaEvent.LeaseAcquired.class
                                                                        ::isInstance)));
        second.close();

        Eventually.await(
                "no thread of a node is left",
                () -> {
                    assertThat(threadsInOurCode()).isEmpty();
                    return ProcessHandle.current()
                            .children()
                            .noneMatch(child ->
                                    child.info().command().orElse("").contains("lease-guard"));
                });
        assertThat(System.getProperties().stringPropertyNames())
                .filteredOn(name -> !name.equals("user.timezone"))
                .isSubsetOf(properties);
    }

    /// Virtual threads too.
    private List<String> threadsInOurCode() throws IOException {
        Path dump = folder.resolve("threads");
        Files.deleteIfExists(dump);
        ManagementFactory.getPlatformMXBean(HotSpotDiagnosticMXBean.class)
                .dumpThreads(dump.toString(), HotSpotDiagnosticMXBean.ThreadDumpFormat.TEXT_PLAIN);
        Pattern ours = Pattern.compile("io[.]tamada[.](ha|node|pg|rest|dcs)[.]|NioIoHandler");
        return Stream.of(Files.readString(dump).split("\n\n", -1))
                .filter(thread -> ours.matcher(thread).find())
                .toList();
    }
}
