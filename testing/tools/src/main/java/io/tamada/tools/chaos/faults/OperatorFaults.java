package io.tamada.tools.chaos.faults;

import io.tamada.tools.chaos.Fault;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/// A second operator interferes.
@NullMarked
public final class OperatorFaults {

    public static final List<Fault> ALL =
            List.of(
                    Fault.of(
                            "PostgreSQL restarted by an operator",
                            s -> s.round().operator().run("restart", s.victim(), "--force")),
                    Fault.of("switchover", s -> s.round().operator().run("switchover", "--force")),
                    Fault.of(
                            "paused",
                            s -> {
                                s.round().operator().run("pause");
                                s.hold();
                                s.round().operator().resume();
                            }));

    private OperatorFaults() {}
}
