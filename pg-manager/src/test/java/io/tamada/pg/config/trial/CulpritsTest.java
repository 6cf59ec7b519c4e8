package io.tamada.pg.config.trial;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Set;
import org.junit.jupiter.api.Test;

class CulpritsTest {

    @Test
    void twoChangesThatFailAlikeDoNotHoldBackARevocation() throws InterruptedException {
        Set<String> bad = Set.of("session_preload_libraries", "shared_preload_libraries");
        assertThat(
                        Culprits.among(
                                Set.of(
                                        "pg_hba",
                                        "session_preload_libraries",
                                        "shared_preload_libraries"),
                                out -> out.containsAll(bad) ? null : "no such library"))
                .containsExactly(new Verdict.Rejection(bad, "no such library"));
    }
}
