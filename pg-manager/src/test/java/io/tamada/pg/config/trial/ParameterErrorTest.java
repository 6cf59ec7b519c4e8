package io.tamada.pg.config.trial;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

class ParameterErrorTest {

    @Test
    void parameter_errors_are_parsed_from_the_servers_output() {
        List<ParameterError> objections =
                ParameterError.parse(
                        """
                        2026-01-01 GMT [1] LOG:  1 kB is outside the valid range for parameter "work_mem" (64 kB .. 2147483647 kB)
                        2026-01-01 GMT [1] LOG:  -2 is outside the valid range for parameter "geqo_seed" (0 .. 1)
                        2026-01-01 GMT [1] LOG:  invalid value for parameter "wal_level": "parameter \"x\""
                        2026-01-01 GMT [1] HINT:  Available values: minimal, replica, logical.
                        2026-01-01 GMT [1] LOG:  parameter "fsync" requires a Boolean value
                        LOG:  unrecognized configuration parameter "no_such" in file "/x/postgresql.conf" line 4
                        LOG:  syntax error in file "/x/postgresql.conf" line 2, near token "="
                        FATAL:  configuration file "/x/postgresql.conf" contains errors
                        HINT:  Not about a parameter.
                        """,
                        List.of("first", "the second"));

        assertThat(objections)
                .containsExactly(
                        new ParameterError(
                                "work_mem",
                                "is outside the valid range 64 kB to 2147483647 kB",
                                "64"),
                        new ParameterError("geqo_seed", "is outside the valid range 0 to 1", "0"),
                        new ParameterError(
                                "wal_level",
                                "is not allowed (Available values: minimal, replica, logical)",
                                null),
                        new ParameterError(
                                "fsync", "is invalid: it requires a Boolean value", null),
                        new ParameterError("no_such", null, null),
                        new ParameterError(
                                "the second",
                                "causes a syntax error in the configuration file",
                                null));
    }
}
