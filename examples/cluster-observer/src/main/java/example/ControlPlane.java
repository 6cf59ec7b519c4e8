package example;

import io.tamada.client.Changed;
import io.tamada.client.ClientException;
import io.tamada.client.ClusterClient;
import io.tamada.client.OperationResult;
import io.tamada.client.Reason;
import io.tamada.client.RollingRestartOptions;
import io.tamada.client.SwitchoverRequest;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;

/// A small control plane. Each command names a goal, so it can be run again after an interruption.
///
/// ```
/// java example.ControlPlane CONFIG.yml set PARAMETER VALUE
/// java example.ControlPlane CONFIG.yml lead MEMBER
/// java example.ControlPlane CONFIG.yml remove MEMBER STOP_COMMAND…
/// ```
///
/// The stop command is, for example, `ssh node3 systemctl disable --now tamada`.
public final class ControlPlane {

    private static final Duration CALL_TIMEOUT = Duration.ofMinutes(15);
    private static final Duration RECOVERY = Duration.ofMinutes(2);
    private static final Duration PAUSE = Duration.ofSeconds(2);
    private static final int ATTEMPTS = 15;

    private final ClusterClient cluster;

    private ControlPlane(ClusterClient cluster) {
        this.cluster = cluster;
    }

    public static void main(String[] arguments) throws IOException, InterruptedException {
        System.exit(run(List.of(arguments)));
    }

    private static int run(List<String> arguments) throws IOException, InterruptedException {
        if (arguments.size() < 3) {
            return usage();
        }
        String subject = arguments.get(2);
        List<String> rest = arguments.subList(3, arguments.size());
        try (ClusterClient cluster =
                ClusterClient.fromConfig(Path.of(arguments.getFirst()))
                        .timeout(CALL_TIMEOUT)
                        .progress(System.out::println)
                        .open()) {
            ControlPlane plane = new ControlPlane(cluster);
            return switch (arguments.get(1)) {
                case "set" -> rest.size() == 1 ? report(plane.set(subject, rest.getFirst())) : usage();
                case "lead" -> rest.isEmpty() ? report(plane.lead(subject)) : usage();
                case "remove" -> rest.isEmpty() ? usage() : report(plane.remove(subject, rest));
                default -> usage();
            };
        } catch (ClientException.InvalidConfiguration e) {
            System.err.println("Correct the configuration: " + e.getMessage());
            return 1;
        } catch (ClientException.Unavailable e) {
            System.err.println("Run it again when the DCS is back: " + e.getMessage());
            return 1;
        }
    }

    /// Sets a parameter, and restarts the members that need it, one at a time.
    private OperationResult set(String parameter, String value) throws InterruptedException {
        OperationResult healthy = cluster.awaitHealthy(RECOVERY);
        if (!healthy.isSuccess()) {
            return healthy;
        }
        OperationResult stored =
                retried(() -> cluster.editConfig(Map.of("postgresql.parameters." + parameter, value)));
        if (!stored.isSuccess()) {
            return stored;
        }
        // Also if the value was already stored: an earlier run may have stopped here.
        OperationResult restarted = retried(() -> cluster.rollingRestart(RollingRestartOptions.NEEDED));
        return restarted.reason() == Reason.ALREADY_DONE ? stored : restarted;
    }

    private OperationResult lead(String member) throws InterruptedException {
        return retried(() -> cluster.switchover(SwitchoverRequest.to(member)));
    }

    /// The refusals say what is to be done first. The member is stopped only when the cluster can do
    /// without it.
    private OperationResult remove(String member, List<String> stop) throws IOException, InterruptedException {
        OperationResult result = retried(() -> cluster.removeMember(member));
        if (result.reason() == Reason.IS_LEADER) {
            OperationResult moved = retried(() -> cluster.switchover(SwitchoverRequest.toBest()));
            if (!moved.isSuccess()) {
                return moved;
            }
            result = retried(() -> cluster.removeMember(member));
        }
        if (result.reason() == Reason.MEMBER_RUNNING) {
            System.out.println("Stopping " + member);
            if (new ProcessBuilder(stop).inheritIO().start().waitFor() == 0) {
                result = retried(() -> cluster.removeMember(member));
            }
        }
        return result;
    }

    private static OperationResult retried(Supplier<OperationResult> call) throws InterruptedException {
        OperationResult result = call.get();
        for (int attempt = 1; result.isRetriable() && attempt < ATTEMPTS; attempt++) {
            System.out.println("Trying again after " + result.reason());
            Thread.sleep(PAUSE);
            result = call.get();
        }
        return result;
    }

    private static int report(OperationResult result) {
        System.out.println(result.reason() + ": " + result.message());
        if (result.isSuccess()) {
            return 0;
        }
        System.out.println(
                switch (result.reason()) {
                    case ACCESS_DENIED -> "Check ctl.authentication in the configuration.";
                    case INVALID_CONFIG, INVALID_REQUEST, NO_SUCH_MEMBER -> "Correct the command.";
                    case MEMBER_NEEDED -> "Add a member first.";
                    default ->
                            result.changed() == Changed.NO
                                    ? "This step has changed nothing."
                                    : "This step may be half done. Look at the cluster, then run the command again.";
                });
        return 1;
    }

    private static int usage() {
        System.err.println(
                "Usage: ControlPlane CONFIG.yml set PARAMETER VALUE | lead MEMBER | remove MEMBER STOP_COMMAND...");
        return 2;
    }
}
