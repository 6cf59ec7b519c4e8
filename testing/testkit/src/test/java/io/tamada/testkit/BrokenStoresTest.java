package io.tamada.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.testkit.BrokenStores.Flaw;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// [DcsContract] rejects every store that breaks a rule.
class BrokenStoresTest {

    /// Those that fail without waiting come first.
    private static final List<Class<?>> GROUPS =
            List.of(
                    DcsContract.Writing.class,
                    DcsContract.Leasing.class,
                    DcsContract.Closing.class,
                    DcsContract.Silence.class,
                    DcsContract.Reading.class,
                    DcsContract.Watching.class);

    @Test
    void a_store_without_a_flaw_passes() throws Exception {
        assertThat(firstFailure(Flaw.NONE)).isEmpty();
    }

    @ParameterizedTest
    @EnumSource(mode = EnumSource.Mode.EXCLUDE, names = "NONE")
    void the_contract_rejects(Flaw flaw) throws Exception {
        assertThat(firstFailure(flaw)).isPresent();
    }

    private static Optional<String> firstFailure(Flaw flaw) throws Exception {
        DcsContract contract =
                new DcsContract() {
                    @Override
                    protected DcsHarness newHarness() {
                        return new BrokenStores(flaw);
                    }
                };
        for (Class<?> group : GROUPS) {
            for (Method test : group.getDeclaredMethods()) {
                if (test.isAnnotationPresent(Test.class)) {
                    contract.make_a_cluster();
                    try {
                        test.invoke(
                                group.getDeclaredConstructor(DcsContract.class)
                                        .newInstance(contract));
                    } catch (InvocationTargetException e) {
                        if (e.getCause() instanceof AssertionError failure) {
                            return Optional.of(test.getName() + ": " + failure.getMessage());
                        }
                        throw e;
                    } finally {
                        contract.end_the_cluster();
                    }
                }
            }
        }
        return Optional.empty();
    }
}
