package io.tamada.pg.hba;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class HbaRulesTest {

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "hostnossl all all all reject; hostssl all all all md5 | PASSWORD",
                "host all /^temp all reject; host all all all md5 | PASSWORD",
                "host all all samehost reject; host samerole all all md5 | PASSWORD",
                "host all all ::1 ffff:ffff:: trust; host all all 10.0.0.0 255.0.0.0 md5 | PASSWORD",
                "include_dir more; host all all all reject | ADMITTED",
                "a form of the future; host all all all reject | ADMITTED",
                ", | ADMITTED",
                "host all all 10.0.0.0/8 reject; include more | REJECTED",
                "host all \"all\" all md5; local all all trust | NO_LINE"
            })
    void a_connection_is_refused_only_if_that_is_certain(
            String lines, HbaRules.HbaVerdict expected) {
        assertThat(
                        HbaRules.of(List.of(lines.split(";")))
                                .evaluate("shop", "app", "10.0.0.1", false))
                .isEqualTo(expected);
    }
}
