package io.tamada.tools.chaos;

import io.tamada.tools.chaos.checks.IntactDcs;
import io.tamada.tools.chaos.checks.NoLoss;
import io.tamada.tools.chaos.checks.OnePrimary;
import io.tamada.tools.chaos.checks.OneVerdict;
import io.tamada.tools.chaos.checks.Restorable;
import io.tamada.tools.chaos.checks.SameData;
import io.tamada.tools.chaos.checks.StaysProtected;
import io.tamada.tools.chaos.checks.TrueVerdict;
import io.tamada.tools.chaos.faults.HostFaults;
import io.tamada.tools.chaos.faults.NetworkFaults;
import io.tamada.tools.chaos.faults.OperatorFaults;
import io.tamada.tools.chaos.faults.ProcessFaults;
import io.tamada.tools.chaos.faults.ServiceFaults;
import io.tamada.tools.chaos.faults.Stranger;
import io.tamada.tools.chaos.operations.ChangeAndUndo;
import io.tamada.tools.chaos.operations.ClusterRestart;
import io.tamada.tools.chaos.operations.EndUpgrade;
import io.tamada.tools.chaos.operations.FailoverDrill;
import io.tamada.tools.chaos.operations.Idle;
import io.tamada.tools.chaos.operations.ManualPromotion;
import io.tamada.tools.chaos.operations.PauseAndResume;
import io.tamada.tools.chaos.operations.Reinit;
import io.tamada.tools.chaos.operations.Revoke;
import io.tamada.tools.chaos.operations.RollingRestart;
import io.tamada.tools.chaos.operations.Switchover;
import io.tamada.tools.chaos.operations.Upgrade;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/// All operations, faults and checks.
@NullMarked
final class Catalog {

    static final List<Operation> OPERATIONS =
            List.of(
                    new Idle(),
                    new Switchover(),
                    new RollingRestart(),
                    new Reinit(),
                    new ChangeAndUndo(),
                    new Revoke(),
                    new PauseAndResume(),
                    new Upgrade(),
                    EndUpgrade.ROLLBACK,
                    EndUpgrade.FINISH,
                    new ClusterRestart(),
                    new ManualPromotion(),
                    new FailoverDrill());

    static final List<Fault> FAULTS =
            Stream.of(
                            ProcessFaults.ALL,
                            HostFaults.ALL,
                            NetworkFaults.ALL,
                            ServiceFaults.ALL,
                            OperatorFaults.ALL,
                            List.of(Stranger.FAULT))
                    .flatMap(List::stream)
                    .toList();

    private Catalog() {}

    /// Some of them watch the cluster from now on.
    static List<Check> checks(Arena arena) {
        return List.of(
                new OnePrimary(),
                new NoLoss(),
                new SameData(),
                new Restorable(),
                new StaysProtected(arena),
                new TrueVerdict(arena),
                new OneVerdict(),
                new IntactDcs());
    }

    /// Selects by name; no name selects all.
    ///
    /// @throws IllegalArgumentException if one is not available
    static <T> List<T> select(
            String kind, List<T> available, Function<T, String> name, List<String> wanted) {
        List<String> names = available.stream().map(name).toList();
        for (String each : wanted) {
            if (!names.contains(each)) {
                throw new IllegalArgumentException(
                        "unknown or unavailable %s '%s'; choose from: %s"
                                .formatted(kind, each, String.join(", ", names)));
            }
        }
        return available.stream()
                .filter(each -> wanted.isEmpty() || wanted.contains(name.apply(each)))
                .toList();
    }
}
