package io.tamada.tools.chaos.cluster;

import io.tamada.harness.ClusterBuilder;
import io.tamada.harness.Host;
import io.tamada.harness.Shell;
import io.tamada.harness.Software;
import io.tamada.harness.Timings;
import io.tamada.harness.Workload;
import io.tamada.testkit.Certificates;
import io.tamada.tools.Flags;
import io.tamada.tools.chaos.Clocks;
import io.tamada.tools.chaos.Delay;
import io.tamada.tools.chaos.Fault;
import io.tamada.tools.chaos.Network;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/// The hosts, their network and their software, on which a run builds one cluster after another.
@NullMarked
public final class Lab implements AutoCloseable {

    /// The number of members. An etcd server has the host after theirs.
    public static final int SIZE = 3;

    private final Flags flags;
    private final Network network;
    private final Delay delay;
    private final Clocks clocks;
    private final Path tls;
    private final List<Host> hosts = new ArrayList<>();

    public Lab(Flags flags) throws IOException, InterruptedException {
        this.flags = flags;
        Path root = path("root");
        network = Network.of(SIZE + 1, flags.has("divided"));
        delay = new Delay(root);
        int millis = Integer.parseInt(flags.value("delay").orElseThrow());
        if (millis > 0) {
            network.delay(delay, millis);
        }
        clocks = new Clocks(flags.value("clock").orElse(""), root.resolve("clocks"));
        tls = root.resolve("tls");
        Certificates authority = Certificates.authority(tls);
        for (int i = 0; i < SIZE; i++) {
            List<String> enter = new ArrayList<>();
            if (flags.has("divided")) {
                Shell.PLAIN.run("mkdir", "--mode=1777", memory(i));
                enter.addAll(
                        List.of(
                                "sh",
                                "-c",
                                "mount --bind \"$0\" /dev/shm && exec \"$@\"",
                                memory(i).toString()));
            }
            enter.addAll(asUser());
            enter.addAll(clocks.enter(i));
            hosts.add(network.host(i, enter));
            Shell.PLAIN.run(
                    List.of("chmod", "600"),
                    authority.sign("host" + i, hosts.get(i).address()).key());
        }
        hosts.add(network.host(SIZE, asUser()));
        handOver(tls);
    }

    /// A location that the script has passed.
    public Path path(String name) {
        return Path.of(flags.value(name).orElseThrow());
    }

    /// The load of a busy run.
    public Optional<Workload> workload() {
        return isBusy()
                ? flags.value("megabytes").map(size -> new Workload(Integer.parseInt(size)))
                : Optional.empty();
    }

    public boolean isBusy() {
        return flags.has("busy");
    }

    /// The major version that upgrades lead to.
    public String newVersion() {
        return flags.value("new-version").orElseThrow();
    }

    public Network network() {
        return network;
    }

    public Clocks clocks() {
        return clocks;
    }

    public Host host(int index) {
        return hosts.get(index);
    }

    /// What a host with a namespace has as `/dev/shm`.
    static Path memory(int index) {
        return Path.of("/dev/shm/host" + index);
    }

    /// The command prefix that switches to the members' user.
    List<String> asUser() {
        return flags.words("as");
    }

    /// Gives files to the members' user.
    public void handOver(Path folder) throws IOException, InterruptedException {
        if (flags.value("owner").isPresent()) {
            Shell.PLAIN.run("chown", "-R", flags.value("owner").get() + ":", folder);
        }
    }

    public Path ca() {
        return tls.resolve("ca.crt");
    }

    /// The settings with which a member on this host serves and verifies TLS.
    public String tls(int index) {
        return """
        restapi: {certfile: '%1$s.crt', keyfile: '%1$s.key', cafile: '%2$s'}
        postgresql:
          parameters: {ssl: 'on', ssl_cert_file: '%1$s.crt', ssl_key_file: '%1$s.key'}
          authentication:
            replication: {sslmode: verify-full, sslrootcert: '%2$s'}
            rewind: {sslmode: verify-full, sslrootcert: '%2$s'}
        """
                .formatted(tls.resolve("host" + index), ca());
    }

    public ClusterBuilder builder(Path folder) {
        return new ClusterBuilder(folder, Software.tamada(path("distribution")), path("postgresql"))
                .timings(Timings.FAST);
    }

    boolean has(Fault.Means means) {
        return means.isIn(flags);
    }

    @Override
    public void close() {
        delay.close();
        network.close();
    }
}
