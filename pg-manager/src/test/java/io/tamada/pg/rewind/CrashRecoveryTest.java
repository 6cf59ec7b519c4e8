package io.tamada.pg.rewind;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class CrashRecoveryTest {

    @Test
    void theOptionsOfTheLastStartAreRead() {
        assertThat(
                        CrashRecovery.options(
                                "/bin/postgres \"-D\" \"/data\" \"--max_connections=50\"\n"))
                .containsExactly("-c", "max_connections=50");
    }

    @Test
    void theOptionsOfDebiansStartAreRead() {
        assertThat(
                        CrashRecovery.options(
                                "postgres \"-D\" \"/data\" \"-c\" \"config_file=/etc/a-b.conf\""))
                .containsExactly("-c", "config_file=/etc/a-b.conf");
    }
}
