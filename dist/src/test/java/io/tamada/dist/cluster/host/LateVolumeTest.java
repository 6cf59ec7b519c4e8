package io.tamada.dist.cluster.host;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.dcs.health.ClusterHealth.State;
import io.tamada.dist.cluster.fixture.Clusters;
import io.tamada.dist.cluster.fixture.MountNamespace;
import io.tamada.dist.cluster.fixture.Verdicts;
import io.tamada.harness.Cluster;
import io.tamada.harness.Dcs;
import io.tamada.harness.Member;
import io.tamada.testkit.internal.Eventually;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// A standby's volume is mounted while its agent clones into the empty mount point.
@Tag("integration")
@Tag("full")
class LateVolumeTest {
    @TempDir private Path folder;
    @RegisterExtension private final Clusters clusters = new Clusters();

    @ParameterizedTest
    @CsvSource({"mnt/data, basebackup", "mnt, basebackup", "mnt/data, script"})
    void the_data_on_a_volume_that_is_mounted_during_a_clone_is_kept(
            String dataDirectory, String method) throws Exception {
        MountNamespace mounts = clusters.closing(new MountNamespace());
        Cluster cluster =
                clusters.in(folder)
                        .hosts(List.of(mounts.host(), mounts.host()))
                        .dcs(Dcs.etcd(clusters.etcd(folder).port()))
                        .start();
        Member standby = cluster.standbys().getFirst();
        standby.stop();
        Path volume = standby.folder().resolve("volume");
        Path real = standby.folder().resolve(dataDirectory.replace("mnt", "volume"));
        Files.createDirectories(real.getParent());
        Files.move(standby.data(), real);
        Path original = Files.createFile(real.resolve("original"));
        Path mountPoint = Files.createDirectory(standby.folder().resolve("mnt"));
        Path data = standby.folder().resolve(dataDirectory);
        standby.edit(
"""
postgresql:
  data_dir: %1$s
  create_replica_methods: [%2$s]
  basebackup: [{max-rate: 1M}]
  script: {no_params: true, command: "sh -c 'mkdir %1$s; touch %1$s/backup_label; exec sleep 600'"}
"""
                        .formatted(data, method));

        standby.start();
        Eventually.await("the clone", () -> Files.exists(data.resolve("backup_label")));
        mounts.run("mount --bind %s %s".formatted(volume, mountPoint));

        Verdicts.awaitRecovery(cluster);
        assertThat(original).exists();
        assertThat(standby.log()).contains("no longer the directory that was checked");
        standby.stop();
    }

    /// The method takes a copy that another member has run on, and has a last step after that.
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void a_replica_method_may_link_to_a_volume_but_its_unfinished_copy_is_not_started(
            boolean mountsIt) throws Exception {
        MountNamespace mounts = clusters.closing(new MountNamespace());
        Cluster cluster =
                clusters.in(folder)
                        .hosts(List.of(mounts.host(), mounts.host()))
                        .dcs(Dcs.etcd(clusters.etcd(folder).port()))
                        .start();
        Member standby = cluster.standbys().getFirst();
        standby.stop();
        Path volume = Files.move(standby.data(), standby.folder().resolve("volume"));
        String record = "postgresql.started.json";
        Files.write(
                volume.resolve(record),
                Files.readAllBytes(cluster.awaitPrimary().data().resolve(record)));
        mounts.run("mount --bind %1$s %1$s".formatted(volume));
        Path empty = Files.createDirectory(standby.folder().resolve("empty"));
        Files.createSymbolicLink(standby.data(), empty);
        Path begun = folder.resolve("begun");
        String steps =
                mountsIt
                        ? "touch %s; sleep 600".formatted(begun)
                        : "ln -sfn %s %s; sleep 1".formatted(volume, standby.data());
        standby.edit(
                "postgresql: {create_replica_methods: [own], own: {no_params: true, keep_data: true, command: \"sh -c '%s; touch %s/finished'\"}}"
                        .formatted(steps, volume));

        standby.start();
        if (mountsIt) {
            Eventually.await("the method", () -> Files.exists(begun));
            mounts.run("mount --bind %s %s".formatted(volume, empty));
            Verdicts.await(standby, State.DEGRADED, "data_directory_unusable");
            standby.stop();
            standby.start();
            Verdicts.await(standby, State.DEGRADED, "data_directory_unusable");
            assertThat(volume.resolve("postmaster.pid")).doesNotExist();
            Files.delete(Path.of(standby.data() + ".intent.method"));
        }

        Verdicts.awaitRecovery(cluster);
        assertThat(Files.exists(volume.resolve("finished"))).isNotEqualTo(mountsIt);
        standby.stop();
    }
}
