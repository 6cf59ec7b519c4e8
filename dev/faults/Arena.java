package demo;

import io.tamada.harness.Cluster;
import io.tamada.harness.ClusterBuilder;
import io.tamada.harness.Host;
import io.tamada.harness.Software;
import io.tamada.harness.Timings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;

/// A cluster and the parts of its environment into which faults can be injected.
///
/// @param server the etcd server; empty with the embedded DCS
/// @param kinds the faults that may be injected
record Arena(
        Cluster cluster,
        Network network,
        Clocks clocks,
        Optional<EtcdStore> server,
        List<Fault.Kind> kinds) {

    static final int SIZE = 3;

    /// The working directory, and the locations of the software.
    record Folders(Path root, Path distribution, Path postgresPrograms) {}

    static Arena build(Folders folders, Flags flags) throws IOException, InterruptedException {
        List<Fault.Kind> kinds = Fault.Kind.of(means(flags), flags.list("only"));
        Optional<String> etcd = flags.value("etcd");
        Clocks clocks =
                new Clocks(flags.value("clock").orElse(""), folders.root().resolve("clocks"));
        Network network = Network.of(SIZE + (etcd.isPresent() ? 1 : 0), flags.has("divided"));
        try {
            List<Host> hosts = new ArrayList<>();
            for (int i = 0; i < SIZE; i++) {
                List<String> enter = new ArrayList<>(flags.words("as"));
                enter.addAll(clocks.enter(i));
                hosts.add(network.host(i, enter));
            }
            Optional<EtcdStore> server = Optional.empty();
            if (etcd.isPresent()) {
                Path own = Files.createDirectories(folders.root().resolve("store"));
                server =
                        Optional.of(
                                new EtcdStore(
                                        own, etcd.get(), network.host(SIZE, flags.words("as"))));
            }
            Arena arena =
                    new Arena(
                            cluster(folders, flags, hosts, server), network, clocks, server, kinds);
            if (flags.value("owner").isPresent()) {
                new ProcessBuilder(
                                "chown",
                                "-R",
                                flags.value("owner").get() + ":",
                                folders.root().toString())
                        .start()
                        .waitFor();
            }
            return arena;
        } catch (IOException e) {
            network.close();
            throw e;
        }
    }

    private static Cluster cluster(
            Folders folders, Flags flags, List<Host> hosts, Optional<EtcdStore> server)
            throws IOException {
        ClusterBuilder builder =
                new ClusterBuilder(
                                folders.root(),
                                Software.tamada(folders.distribution()),
                                folders.postgresPrograms())
                        .hosts(hosts)
                        .timings(Timings.FAST)
                        .dynamic("synchronous_mode: " + flags.value("mode").orElse("false"))
                        .dynamic("failsafe_mode: " + flags.value("failsafe").orElse("false"))
                        .settings("lease_guard: " + (flags.has("unguarded") ? "off" : "required"));
        server.ifPresent(builder::dcs);
        return builder.build();
    }

    private static EnumSet<Fault.Means> means(Flags flags) {
        EnumSet<Fault.Means> means = EnumSet.noneOf(Fault.Means.class);
        if (flags.has("divided")) {
            means.add(Fault.Means.DIVISION);
        }
        if (flags.has("disks")) {
            means.add(Fault.Means.DISKS);
        }
        if (flags.value("etcd").isPresent()) {
            means.add(Fault.Means.SERVER);
        }
        if (flags.value("clock").isPresent()) {
            means.add(Fault.Means.CLOCKS);
        }
        return means;
    }

    /// Describes the setup for the report.
    String title(Flags flags) {
        return SIZE
                + " members, "
                + (server.isPresent() ? "etcd" : "embedded DCS")
                + ", ttl "
                + Timings.FAST.ttl()
                + " s, synchronous_mode "
                + flags.value("mode").orElse("false")
                + ", failsafe_mode "
                + flags.value("failsafe").orElse("false")
                + ", lease guard "
                + (flags.has("unguarded") ? "off" : "required")
                + (flags.has("divided") ? ", network namespaces" : "")
                + (clocks.canBeStepped() ? ", separate wall clocks" : "");
    }

    void close() {
        cluster.close();
        network.close();
    }
}
