package io.tamada.node.rehearsal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.tamada.ha.model.MemberName;
import io.tamada.testkit.internal.ManualTime;
import java.sql.SQLException;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class RefusedPasswordTest {

    private static final MemberName ONE = MemberName.of("one");
    private static final MemberName TWO = MemberName.of("two");

    private final ManualTime time = new ManualTime();
    private final RefusedPassword password = new RefusedPassword(time);
    private SQLException error = new SQLException("password authentication failed", "28P01");
    private int logins;

    private void logIn(MemberName member, String configuration) {
        int _ = password.generation();
        assertThat(
                        catchThrowable(() ->
                                password.logIn(
                                        member,
                                        configuration,
                                        () -> {
                                            logins++;
                                            throw error;
                                        })))
                .isSameAs(error);
    }

    @Test
    void a_refused_password_is_sent_to_no_member_again_until_a_reload() {
        for (int hour = 0; hour < 3; hour++) {
            logIn(ONE, "first");
            logIn(TWO, "first");
            password.changed(TWO);
            time.advance(Duration.ofHours(1));
        }
        assertThat(logins).isEqualTo(1);

        logIn(TWO, "reloaded");
        assertThat(logins).isEqualTo(2);
    }

    @Test
    void a_change_of_the_refusing_member_allows_one_more_attempt_after_a_pause() {
        error = new SQLException("FATAL: LDAP authentication failed for user", "28000");
        logIn(ONE, "first");
        password.changed(ONE);
        logIn(ONE, "first");
        assertThat(logins).isEqualTo(1);

        for (int minute = 0; minute < 3; minute++) {
            time.advance(Duration.ofMinutes(1));
            logIn(ONE, "first");
        }
        assertThat(logins).isEqualTo(2);
    }

    @Test
    void a_refusal_by_a_directory_is_tried_again_after_an_hour() {
        error = new SQLException("FATAL: LDAP authentication failed for user", "28000");
        logIn(ONE, "first");
        time.advance(Duration.ofMinutes(59));
        logIn(ONE, "first");
        assertThat(logins).isEqualTo(1);

        time.advance(Duration.ofMinutes(2));
        logIn(ONE, "first");
        assertThat(logins).isEqualTo(2);
    }

    @Test
    void a_missing_access_rule_of_one_member_says_nothing_about_the_others() {
        error = new SQLException("no pg_hba.conf entry", "28000");
        logIn(ONE, "first");
        logIn(TWO, "first");

        assertThat(logins).isEqualTo(2);
    }
}
