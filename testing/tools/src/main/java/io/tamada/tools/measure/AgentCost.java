package io.tamada.tools.measure;

import io.tamada.harness.Member;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// The resource usage of a member's agent and its helper processes, without PostgreSQL.
///
/// @param seconds the CPU time so far
/// @param megabytes the current resident memory
public record AgentCost(double seconds, double megabytes) {

    public static AgentCost of(Member member) throws IOException {
        List<ProcessHandle> own = new ArrayList<>(member.processes());
        own.removeAll(member.serverProcesses());
        double seconds = 0;
        double megabytes = 0;
        for (ProcessHandle process : own) {
            Path folder = Path.of("/proc", Long.toString(process.pid()));
            seconds += process.info().totalCpuDuration().orElse(Duration.ZERO).toNanos() / 1e9;
            Optional<String> resident =
                    Files.readAllLines(folder.resolve("status")).stream()
                            .filter(line -> line.startsWith("VmRSS:"))
                            .findFirst();
            megabytes +=
                    resident.map(line -> Long.parseLong(line.replaceAll("[^0-9]", ""))).orElse(0L)
                            / 1024.0;
        }
        return new AgentCost(seconds, megabytes);
    }
}
