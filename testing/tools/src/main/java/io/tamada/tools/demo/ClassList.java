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

/// Lists the classes that agents use to bootstrap, clone and switch over, and those of `tamadactl`,
/// on the embedded DCS and on etcd. Started by the script `dev/release/class-list`.
@NullMarked
public final class ClassList {

    private static final String OPTIONS = "TAMADA_JAVA_OPTS";

    /// A line that starts with @ refers to classes, which must come before it.
    private static final Comparator<String> ORDER =
            Comparator.comparing((String line) -> line.startsWith("@"))
                    .thenComparing(Comparator.naturalOrder());

    private final Set<String> ofAgent = new TreeSet<>(ORDER);
    private final Set<String> ofCtl = new TreeSet<>(ORDER);

    private ClassList() {}

    /// @param arguments the directory for the clusters and the lists, the distribution, the
    ///   PostgreSQL binary directory, etcd
    public static void main(String[] arguments) throws IOException, InterruptedException {
        Path folder = Path.of(arguments[0]);
        Software tamada = Software.tamada(Path.of(arguments[1]));
        Path postgres = Path.of(arguments[2]);
        ClassList lists = new ClassList();
        lists.record(new ClusterBuilder(folder.resolve("raft"), tamada, postgres));
        lists.record(
                new ClusterBuilder(folder.resolve("etcd"), tamada, postgres)
                        .dcs(new EtcdStore(folder, arguments[3], Host.LOOPBACK)));
        Files.write(folder.resolve("classes.lst"), lists.ofAgent);
        Files.write(folder.resolve("ctl-classes.lst"), lists.ofCtl);
        System.exit(0);
    }

    private void record(ClusterBuilder builder) throws IOException, InterruptedException {
        List<Member> members;
        try (Cluster cluster =
                builder.members(2)
                        .dynamic("{synchronous_mode: quorum, failsafe_mode: quorum}")
                        .environment(OPTIONS, "-XX:DumpLoadedClassList=agent.lst")
                        .onBuild(built ->
                                Runtime.getRuntime().addShutdownHook(new Thread(built::close)))
                        .start()) {
            cluster.awaitSynchronousStandby();
            Member primary = cluster.awaitPrimary();
            cluster.switchOver(primary, cluster.membersExcept(primary).getFirst());
            cluster.awaitHealthy();
            members = cluster.members();
            Path list = members.getFirst().folder().resolve("ctl.lst");
            // With an AOT option, the launcher records no cache of its own.
            members.getFirst()
                    .environment()
                    .put(OPTIONS, "-XX:-AOTClassLinking -XX:DumpLoadedClassList=" + list);
            cluster.ctl("list");
            read(list, ofCtl);
            // A JVM completes its list when it exits.
            members.forEach(Member::stop);
        }
        for (Member member : members) {
            read(member.folder().resolve("agent.lst"), ofAgent);
        }
    }

    private static void read(Path list, Set<String> lines) throws IOException {
        Files.readAllLines(list).stream()
                .filter(line -> !line.startsWith("#") && !line.contains(" source: "))
                .forEach(line -> lines.add(line.replaceFirst(" id: \\d+$", "")));
    }
}
