package io.tamada.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.ha.model.ConfigDocument;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/// What a member remembers of the dynamic configuration.
class ConfigHistoryTest {

    private static ConfigDocument ttl(int seconds) {
        return ConfigDocument.of(Map.of("ttl", seconds));
    }

    private static ConfigDocument paused(int seconds) {
        return ConfigDocument.of(Map.of("ttl", seconds, "pause", true));
    }

    @Test
    void it_keeps_ten_changes_across_a_restart() {
        ConfigHistory history = ConfigHistory.EMPTY;
        for (int i = 1; i <= 30; i++) {
            history = history.with(ttl(i), Instant.ofEpochSecond(i));
        }

        ConfigHistory read = ConfigHistory.parse(history.toJson(), ttl(30));

        assertThat(read).isEqualTo(history);
        assertThat(read.previous(ttl(30), 10)).contains(ttl(20));
        assertThat(read.previous(ttl(30), 11)).isEmpty();
        assertThat(read.changes().getFirst().changes()).containsExactly("ttl: 29 -> 30");
    }

    @Test
    void a_pause_is_neither_a_change_nor_undone() {
        ConfigHistory history =
                ConfigHistory.EMPTY
                        .with(paused(1), Instant.EPOCH)
                        .with(ttl(2), Instant.EPOCH)
                        .with(paused(2), Instant.EPOCH);

        assertThat(history.previous(paused(2), 1)).contains(paused(1));
        assertThat(history.previous(ttl(2), 1)).contains(ttl(1));
    }

    @Test
    void a_change_that_the_member_has_not_seen_yet_is_the_one_to_undo() {
        ConfigHistory history =
                ConfigHistory.EMPTY.with(ttl(1), Instant.EPOCH).with(ttl(2), Instant.EPOCH);

        assertThat(history.previous(ttl(3), 1)).contains(ttl(2));
    }

    private static ConfigDocument withPassword(String password, int seconds) {
        return ttl(seconds)
                .with(
                        "postgresql.parameters.archive_command",
                        "push --password " + password + " %p")
                .with("postgresql.pg_hba", List.of(ldap("first"), ldap("second")))
                .with("tool.api_token", "token-" + password);
    }

    private static String ldap(String password) {
        return "host all all all ldap ldapbindpasswd=" + password;
    }

    private static ConfigHistory of(ConfigDocument... configs) {
        ConfigHistory history = ConfigHistory.EMPTY;
        for (ConfigDocument config : configs) {
            history = history.with(config, Instant.EPOCH);
        }
        return history;
    }

    @Test
    void it_stores_no_secret() {
        assertThat(of(withPassword("hunter", 1), withPassword("falcon", 1), ttl(1)).toJson())
                .contains("push --password ****** %p")
                .doesNotContain("hunter", "falcon", "first", "second")
                // Release 0.7.0 would restore the masks in such a field.
                .doesNotContain("\"config\"");
    }

    @Test
    void an_undo_keeps_the_secrets_that_have_not_changed() {
        ConfigDocument current = withPassword("hunter", 2);
        String text = of(withPassword("hunter", 1), current).toJson();

        assertThat(ConfigHistory.parse(text, current).previous(current, 1))
                .contains(withPassword("hunter", 1));
    }

    @Test
    void a_changed_secret_is_a_change_and_stays_masked_in_an_undo() {
        ConfigDocument last = withPassword("falcon", 1);
        ConfigDocument current = withPassword("falcon", 2);
        ConfigHistory history =
                ConfigHistory.parse(of(withPassword("hunter", 1), last).toJson(), last)
                        .with(current, Instant.EPOCH);

        assertThat(history.changes().get(1).changes())
                .containsExactly(
                        "postgresql.parameters.archive_command: a secret was changed",
                        "tool.api_token: a secret was changed");
        assertThat(history.previous(current, 1)).contains(last);
        assertThat(history.previous(current, 2))
                .contains(withPassword("******", 1).with("tool.api_token", "******"));
    }

    @Test
    void a_secret_that_changed_while_the_member_was_down_is_not_taken_for_the_earlier_one() {
        ConfigDocument last = withPassword("hunter", 1);
        ConfigHistory read = ConfigHistory.parse(of(last).toJson(), last);

        assertThat(read.previous(withPassword("falcon", 1), 1).orElseThrow().at("tool.api_token"))
                .isEqualTo("******");
    }

    @Test
    void the_history_of_an_earlier_release_loses_its_secrets() {
        String stored =
                """
                [{"time": "2026-01-02T00:00:00Z", "config": {"ttl": 2}},
                 {"time": "2026-01-01T00:00:00Z", "config": {"ttl": 1, "password": "hunter"}}]
                """;

        ConfigHistory read = ConfigHistory.parse(stored, ttl(2));

        assertThat(read.toJson()).doesNotContain("hunter");
        assertThat(read.previous(ttl(2), 1)).contains(ttl(1).with("password", "******"));
    }

    private static ConfigDocument command(String text) {
        return ConfigDocument.of(Map.of("archive_command", text));
    }

    @Test
    void an_undo_keeps_the_secret_of_a_command_that_was_edited() {
        ConfigDocument first = command("PGPASSWORD=hunter push s3://me:owl@a");
        ConfigDocument second = command("PGPASSWORD=hunter push s3://me:owl@b");
        ConfigDocument third = command("PGPASSWORD=falcon push s3://me:owl@c");

        assertThat(of(first, second).previous(second, 1)).contains(first);
        assertThat(of(first, second, third).previous(third, 2))
                .contains(command("PGPASSWORD=****** push s3://me:******@a"));
    }

    @Test
    void an_undo_keeps_the_secret_of_each_edited_rule() {
        String rule = "host all all %s ldap ldapbindpasswd=%s";
        ConfigDocument before =
                ttl(1).with("pg_hba", List.of(rule.formatted("a", "x"), rule.formatted("b", "y")));
        ConfigDocument after =
                ttl(1).with("pg_hba", List.of(rule.formatted("c", "y"), rule.formatted("a", "x")));

        assertThat(of(before).previous(after, 1)).contains(before);
    }

    @Test
    void a_parameter_that_is_only_named_like_a_secret_is_undone() {
        ConfigDocument before = ttl(1).with("md5_password_warnings", "off");

        assertThat(of(before).previous(ttl(1), 1)).contains(before);
    }

    @Test
    void the_punctuation_after_a_secret_is_kept() {
        ConfigDocument before = command("export PGPASSWORD=a;b; psql 'password=c' --pass 'd e'f");

        assertThat(of(before).previous(ttl(1), 1))
                .contains(
                        command("export PGPASSWORD=******; psql 'password=******' --pass ******"));
    }
}
