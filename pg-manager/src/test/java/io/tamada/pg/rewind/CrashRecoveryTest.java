package io.tamada.pg.rewind;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class CrashRecoveryTest {

    @Test
    void the_options_of_the_last_start_are_read() {
        assertThat(
                        CrashRecovery.options(
                                "/bin/postgres \"-D\" \"/data\" \"--max_connections=50\"\n"))
                .containsExactly("-c", "max_connections=50");
    }

    @Test
    void the_options_of_debians_start_are_read() {
        assertThat(
                        CrashRecovery.options(
                                "postgres \"-D\" \"/data\" \"-c\" \"config_file=/etc/a-b.conf\""))
                .containsExactly("-c", "config_file=/etc/a-b.conf");
    }
}
