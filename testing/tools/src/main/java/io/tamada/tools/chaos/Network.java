package io.tamada.tools.chaos;

import io.tamada.harness.Host;
import io.tamada.harness.Shell;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;


/// Puts the members and an optional DCS server in separate network namespaces, joined by a bridge.
/// Packets can be dropped in each direction separately.
///
/// Without namespaces, all use the loopback interface and no partition is possible.
public final class Network implements AutoCloseable {

    private final String name = "tch" + ProcessHandle.current().pid() % 100_000;
    private final String subnet = "10.213." + ThreadLocalRandom.current().nextInt(1, 255) + ".";
    private final boolean divided;
    private final int size;

    private Network(int size, boolean divided) {
        this.size = size;
        this.divided = divided;
    }

    /// @param divided whether to use namespaces
    public static Network of(int size, boolean divided) throws IOException, InterruptedException {
        Network network = new Network(size, divided);
        if (divided) {
            network.build();
        }
        return network;
    }

    private void build() throws IOException, InterruptedException {
        run("ip", "link", "add", name, "type", "bridge");
        run("ip", "address", "add", subnet + "254/24", "dev", name);
        run("ip", "link", "set", name, "up");
        for (int i = 0; i < size; i++) {
            run("ip", "netns", "add", space(i));
            run("ip", "link", "add", space(i), "type", "veth", "peer", "name", "eth0", "netns", space(i));
            run("ip", "link", "set", space(i), "master", name, "up");
            run("ip", "-n", space(i), "address", "add", address(i) + "/24", "dev", "eth0");
            run("ip", "-n", space(i), "link", "set", "eth0", "up");
            run("ip", "-n", space(i), "link", "set", "lo", "up");
        }
    }

    private String space(int index) {
        return name + "-" + (index + 1);
    }

    private String address(int index) {
        return subnet + (index + 1);
    }

    /// Returns the host with this index.
    ///
    /// @param more an additional command prefix for its programs
    public Host host(int index, List<String> more) {
        List<String> enter = new ArrayList<>();
        if (divided) {
            enter.addAll(List.of("ip", "netns", "exec", space(index)));
        }
        enter.addAll(more);
        return new Host(divided ? address(index) : Host.LOOPBACK.address(), enter);
    }

    /// The processes in the namespace of this host; none without namespaces.
    public List<ProcessHandle> processes(int index) throws IOException, InterruptedException {
        String pids = divided ? Shell.PLAIN.run("ip", "netns", "pids", space(index)) : "";
        return pids.lines().flatMap(pid -> ProcessHandle.of(Long.parseLong(pid)).stream()).toList();
    }

    /// Drops all packets in one direction, without an error for the sender.
    public void cut(int from, int to) throws IOException, InterruptedException {
        run("ip", "-n", space(from), "neighbour", "replace", address(to), "lladdr", "02:00:00:00:00:01", "dev", "eth0",
                "nud", "permanent");
    }

    public void heal(int from, int to) throws IOException, InterruptedException {
        run("ip", "-n", space(from), "neighbour", "delete", address(to), "dev", "eth0");
    }

    /// Delays the packets between any two hosts by this much.
    public void delay(Delay wires, double millis) throws IOException, InterruptedException {
        for (int i = 0; i < size; i++) {
            wires.insert(space(i), name, millis / 2);
        }
    }

    /// Makes a host drop all packets, as one without power does, or ends that.
    void unplug(int index, boolean unplugged) throws IOException, InterruptedException {
        if (divided) {
            run("ip", "link", "set", space(index), unplugged ? "down" : "up");
        }
    }

    /// Drops what a host sends to a TCP port of another, or ends that.
    public void block(int from, int to, String port, boolean blocked) throws IOException, InterruptedException {
        run("ip", "-n", space(from), "rule", blocked ? "add" : "delete", "to", address(to), "ipproto", "tcp", "dport", port, "blackhole");
    }

    private static void run(String... command) throws IOException, InterruptedException {
        Shell.PLAIN.run(List.of(command));
    }

    @Override
    public void close() {
        if (!divided) {
            return;
        }
        for (int i = 0; i < size; i++) {
            attempt("ip", "netns", "delete", space(i));
        }
        attempt("ip", "link", "delete", name);
    }

    private static void attempt(String... command) {
        try {
            run(command);
        } catch (IOException e) {
            System.err.println(e.getMessage());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
