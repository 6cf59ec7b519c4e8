package io.tamada.tools.demo;

import io.tamada.ha.time.SystemTime;
import io.tamada.ha.time.TimeSource;
import io.tamada.harness.AcknowledgedWrites;
import io.tamada.harness.Cluster;
import io.tamada.harness.Member;
import io.tamada.tools.Screen;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.util.stream.Stream;

/// Upgrades a cluster to another major version under a writer.
final class UpgradeDemo {

    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final Duration WRITE_PAUSE = Duration.ofMillis(20);

    private final TimeSource time = new SystemTime();
    private final Screen screen = new Screen(time);
    private final Cluster cluster;

    UpgradeDemo(Cluster cluster) {
        this.cluster = cluster;
    }

    /// @param newer the directory of the new version's programs
    /// @return whether no acknowledged write was lost
    boolean run(Path newer) throws IOException, InterruptedException {
        int size = cluster.members().size();
        screen.title(size + (size == 1 ? " member" : " members") + " with the embedded DCS");
        cluster.start();
        screen.await("all members run", TIMEOUT, cluster::isHealthy);
        showVersions();
        try (AcknowledgedWrites writer =
                new AcknowledgedWrites(
                        cluster.members(), WRITE_PAUSE, WRITE_PAUSE.multipliedBy(2))) {
            writer.awaitMore(10);
            long from = time.nanos();
            if (size > 1) {
                upgrade("--bin-dir", newer.toString());
            } else {
                upgrade("--bin-dir", newer.toString(), "--no-hold");
            }
            upgrade("--status");
            upgrade("--finish");
            screen.await("all members run", TIMEOUT, cluster::isHealthy);
            writer.awaitMore(10);
            screen.title("summary");
            showVersions();
            int lost = writer.lost().size();
            screen.say("longest write gap: " + Screen.seconds(writer.longestGapSince(from)));
            screen.say("acknowledged writes: " + writer.count() + ", lost: " + lost);
            return lost == 0;
        }
    }

    private void upgrade(String... options) throws IOException, InterruptedException {
        screen.title("tamadactl upgrade " + String.join(" ", options));
        cluster.ctl(
                        Stream.concat(Stream.of("upgrade", "--force"), Stream.of(options))
                                .toArray(String[]::new))
                .lines()
                .forEach(screen::say);
    }

    private void showVersions() throws IOException {
        for (Member member : cluster.members()) {
            try {
                screen.say(member + " runs PostgreSQL " + member.query("SHOW server_version"));
            } catch (SQLException e) {
                throw new IOException(e);
            }
        }
    }
}
