package io.tamada.harness;

import java.io.IOException;
import java.nio.file.Path;

/// The DCS of a cluster.
@FunctionalInterface
public interface Dcs {

    /// The DCS section of a member's configuration, in YAML.
    ///
    /// @param member the member's index
    /// @param folder the member's directory
    String section(int member, Path folder);

    /// Starts the servers that belong to the cluster, if any, before its members start.
    default void start() throws IOException {}

    /// Stops them, after the members have stopped.
    default void stop() {}

    /// A DCS that the caller starts and stops.
    ///
    /// @param section in YAML, the same for every member
    static Dcs external(String section) {
        return (_, _) -> section;
    }

    /// An etcd server on the loopback address that the caller starts and stops.
    static Dcs etcd(int port) {
        return external("etcd3: {host: '%s'}".formatted(Host.LOOPBACK.at(port)));
    }
}
