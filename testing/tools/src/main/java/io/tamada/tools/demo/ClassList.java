package io.tamada.tools.demo;

import io.tamada.harness.Account;
import io.tamada.harness.Cluster;
import io.tamada.harness.ClusterBuilder;
import io.tamada.harness.Member;
import io.tamada.harness.Software;
import io.tamada.harness.Timings;
import io.tamada.tools.Backend;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.NullMarked;

/// Lists the classes that agents and `tamadactl` use for a bootstrap and the everyday commands, on
/// each backend. Started by the script `dev/release/class-list`.
@NullMarked
public final class ClassList {

    private static final String OPTIONS = "TAMADA_JAVA_OPTS";

    /// Without caches, a busy build host can stall an agent for many seconds.
    private static final Timings PATIENT = new Timings(60, 1, 20);

    /// A line that starts with @ refers to classes, which must come before it.
    private static final Comparator<String> ORDER =
            Comparator.comparing((String line) -> line.startsWith("@"))
                    .thenComparing(Comparator.naturalOrder());

    private final Set<String> ofAgent = new TreeSet<>(ORDER);
    private final Set<String> ofCtl = new TreeSet<>(ORDER);

    private ClassList() {}

    /// @param arguments the directory for the clusters and the lists, the distribution, the
    ///   PostgreSQL binary directory, and the backends
    public static void main(String[] arguments) throws IOException, InterruptedException {
        Path folder = Path.of(arguments[0]);
        Path distribution = Path.of(arguments[1]);
        ClassList lists = new ClassList();
        for (String name : List.of(arguments).subList(3, arguments.length)) {
            Backend backend = Backend.named(name);
            ClusterBuilder builder =
                    new ClusterBuilder(
                            folder.resolve(name),
                            Software.tamada(distribution),
                            Path.of(arguments[2]));
            try (Backend.Server server = backend.start(folder.resolve("servers"), distribution)) {
                lists.record(server.host(builder, Cluster.SCOPE), backend == Backend.RAFT);
            }
        }
        Files.write(folder.resolve("classes.lst"), lists.ofAgent);
        Files.write(folder.resolve("ctl-classes.lst"), lists.ofCtl);
        System.exit(0);
    }

    /// @param everything whether to run the commands that add no classes of a backend
    private void record(ClusterBuilder builder, boolean everything)
            throws IOException, InterruptedException {
        List<Member> members;
        try (Cluster cluster =
                builder.members(2)
                        .timings(PATIENT)
                        .dynamic("{synchronous_mode: quorum, failsafe_mode: quorum}")
                        .environment(OPTIONS, "-XX:DumpLoadedClassList=agent.lst")
                        .onBuild(built ->
                                Runtime.getRuntime().addShutdownHook(new Thread(built::close)))
                        .start()) {
            cluster.awaitSynchronousStandby();
            members = cluster.members();
            run(cluster, "list");
            run(cluster, "edit-config", "--force", "--pg", "work_mem=5MB");
            run(cluster, "switchover", "--force");
            cluster.awaitHealthy();
            run(
                    cluster,
                    "reinit",
                    Cluster.SCOPE,
                    cluster.standbys().getFirst().name(),
                    "--force",
                    "--wait");
            if (everything) {
                run(cluster, "--help");
                run(
                        cluster,
                        "query",
                        "--username",
                        Account.APPLICATION.user(),
                        "--dbname",
                        "postgres",
                        "--command",
                        "SELECT 1");
                run(cluster, "pause", "--wait");
                run(cluster, "resume", "--wait");
            }
            // A JVM completes its list when it exits.
            members.forEach(Member::stop);
        }
        for (Member member : members) {
            read(member.folder().resolve("agent.lst"), ofAgent);
        }
    }

    private void run(Cluster cluster, String... command) throws IOException, InterruptedException {
        Member first = cluster.members().getFirst();
        Path list = first.folder().resolve("ctl.lst");
        // With an AOT option, the launcher records no cache of its own.
        first.environment().put(OPTIONS, "-XX:-AOTClassLinking -XX:DumpLoadedClassList=" + list);
        first.environment().put("PGPASSWORD", Account.APPLICATION.password());
        cluster.ctl(command);
        read(list, ofCtl);
    }

    private static void read(Path list, Set<String> lines) throws IOException {
        Files.readAllLines(list).stream()
                .filter(line -> !line.startsWith("#") && !line.contains(" source: "))
                .forEach(line -> lines.add(line.replaceFirst(" id: \\d+$", "")));
    }
}
