package io.tamada.harness;

import java.util.List;
import java.util.stream.Stream;

/// Where a member runs.
///
/// @param address by which others reach it
/// @param enter the command prefix that runs a program there; empty to run it directly
public record Host(String address, List<String> enter) {

    public static final Host LOOPBACK = new Host("127.0.0.1", List.of());

    public Host {
        enter = List.copyOf(enter);
    }

    /// The same host, with every program wrapped in this command.
    public Host below(String... command) {
        return new Host(address, Stream.concat(enter.stream(), Stream.of(command)).toList());
    }

    /// As `address:port`.
    public String at(int port) {
        return address + ":" + port;
    }
}
