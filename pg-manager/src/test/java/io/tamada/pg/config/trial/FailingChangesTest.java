package io.tamada.pg.config.trial;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Set;
import org.junit.jupiter.api.Test;

class FailingChangesTest {

    @Test
    void two_changes_with_the_same_error_do_not_block_the_revocation_of_an_access_rule()
            throws InterruptedException {
        Set<String> bad = Set.of("session_preload_libraries", "shared_preload_libraries");
        assertThat(
                        FailingChanges.find(
                                Set.of(
                                        "pg_hba",
                                        "session_preload_libraries",
                                        "shared_preload_libraries"),
                                out -> out.containsAll(bad) ? null : "no such library"))
                .containsExactly(new ConfigTrialResult.Rejection(bad, "no such library"));
    }
}
