package io.tamada.tools.demo;

import io.tamada.harness.Cluster;
import io.tamada.harness.ClusterBuilder;
import io.tamada.harness.Host;
import io.tamada.harness.Member;
import io.tamada.harness.Software;
import io.tamada.tools.EtcdStore;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.NullMarked;

/// Lists the classes that agents use to bootstrap, clone and switch over, on the embedded DCS and
/// on etcd. Started by the script `dev/class-list`.
@NullMarked
public final class ClassList {

    private static final String FILE = "classes.lst";

    private ClassList() {}

    /// @param arguments the directory for the clusters and the list, the distribution, the
    ///   PostgreSQL binary directory, etcd
    public static void main(String[] arguments) throws IOException {
        Path folder = Path.of(arguments[0]);
        Software tamada = Software.tamada(Path.of(arguments[1]));
        Path postgres = Path.of(arguments[2]);
        // A line that starts with @ refers to classes, which must come before it.
        Set<String> lines =
                new TreeSet<>(
                        Comparator.comparing((String line) -> line.startsWith("@"))
                                .thenComparing(Comparator.naturalOrder()));
        record(new ClusterBuilder(folder.resolve("raft"), tamada, postgres), lines);
        record(
                new ClusterBuilder(folder.resolve("etcd"), tamada, postgres)
                        .dcs(new EtcdStore(folder, arguments[3], Host.LOOPBACK)),
                lines);
        Files.write(folder.resolve(FILE), lines);
        System.exit(0);
    }

    private static void record(ClusterBuilder builder, Set<String> lines) throws IOException {
        List<Member> members;
        try (Cluster cluster =
                builder.members(2)
                        .dynamic("{synchronous_mode: quorum, failsafe_mode: quorum}")
                        .environment("TAMADA_JAVA_OPTS", "-XX:DumpLoadedClassList=" + FILE)
                        .onBuild(built ->
                                Runtime.getRuntime().addShutdownHook(new Thread(built::close)))
                        .start()) {
            cluster.awaitSynchronousStandby();
            Member primary = cluster.awaitPrimary();
            cluster.switchOver(primary, cluster.membersExcept(primary).getFirst());
            cluster.awaitHealthy();
            members = cluster.members();
            // A JVM completes its list when it exits.
            members.forEach(Member::stop);
        }
        for (Member member : members) {
            Files.readAllLines(member.folder().resolve(FILE)).stream()
                    .filter(line -> !line.startsWith("#") && !line.contains(" source: "))
                    .forEach(line -> lines.add(line.replaceFirst(" id: \\d+$", "")));
        }
    }
}
