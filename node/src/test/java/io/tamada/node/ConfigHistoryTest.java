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
    void itKeepsTenChangesAcrossARestart() {
        ConfigHistory history = ConfigHistory.EMPTY;
        for (int i = 1; i <= 30; i++) {
            history = history.with(ttl(i), Instant.ofEpochSecond(i));
        }

        ConfigHistory read = ConfigHistory.parse(history.text(), ttl(30));

        assertThat(read).isEqualTo(history);
        assertThat(read.previous(ttl(30), 10)).contains(ttl(20));
        assertThat(read.previous(ttl(30), 11)).isEmpty();
        assertThat(read.changes().getFirst().changes()).containsExactly("ttl: 29 -> 30");
    }

    @Test
    void aPauseIsNeitherAChangeNorUndone() {
        ConfigHistory history =
                ConfigHistory.EMPTY
                        .with(paused(1), Instant.EPOCH)
                        .with(ttl(2), Instant.EPOCH)
                        .with(paused(2), Instant.EPOCH);

        assertThat(history.previous(paused(2), 1)).contains(paused(1));
        assertThat(history.previous(ttl(2), 1)).contains(ttl(1));
    }

    @Test
    void aChangeThatTheMemberHasNotSeenYetIsTheOneToUndo() {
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
    void itStoresNoSecret() {
        assertThat(of(withPassword("hunter", 1), withPassword("falcon", 1), ttl(1)).text())
                .contains("push --password ****** %p")
                .doesNotContain("hunter", "falcon", "first", "second")
                // Release 0.7.0 would restore the masks in such a field.
                .doesNotContain("\"config\"");
    }

    @Test
    void anUndoKeepsTheSecretsThatHaveNotChanged() {
        ConfigDocument current = withPassword("hunter", 2);
        String text = of(withPassword("hunter", 1), current).text();

        assertThat(ConfigHistory.parse(text, current).previous(current, 1))
                .contains(withPassword("hunter", 1));
    }

    @Test
    void aChangedSecretIsAChangeAndStaysMaskedInAnUndo() {
        ConfigDocument last = withPassword("falcon", 1);
        ConfigDocument current = withPassword("falcon", 2);
        ConfigHistory history =
                ConfigHistory.parse(of(withPassword("hunter", 1), last).text(), last)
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
    void aSecretThatChangedWhileTheMemberWasDownIsNotTakenForTheEarlierOne() {
        ConfigDocument last = withPassword("hunter", 1);
        ConfigHistory read = ConfigHistory.parse(of(last).text(), last);

        assertThat(read.previous(withPassword("falcon", 1), 1).orElseThrow().at("tool.api_token"))
                .isEqualTo("******");
    }

    @Test
    void theHistoryOfAnEarlierReleaseLosesItsSecrets() {
        String stored =
                """
                [{"time": "2026-01-02T00:00:00Z", "config": {"ttl": 2}},
                 {"time": "2026-01-01T00:00:00Z", "config": {"ttl": 1, "password": "hunter"}}]
                """;

        ConfigHistory read = ConfigHistory.parse(stored, ttl(2));

        assertThat(read.text()).doesNotContain("hunter");
        assertThat(read.previous(ttl(2), 1)).contains(ttl(1).with("password", "******"));
    }

    private static ConfigDocument command(String text) {
        return ConfigDocument.of(Map.of("archive_command", text));
    }

    @Test
    void anUndoKeepsTheSecretOfACommandThatWasEdited() {
        ConfigDocument first = command("PGPASSWORD=hunter push s3://me:owl@a");
        ConfigDocument second = command("PGPASSWORD=hunter push s3://me:owl@b");
        ConfigDocument third = command("PGPASSWORD=falcon push s3://me:owl@c");

        assertThat(of(first, second).previous(second, 1)).contains(first);
        assertThat(of(first, second, third).previous(third, 2))
                .contains(command("PGPASSWORD=****** push s3://me:******@a"));
    }

    @Test
    void anUndoKeepsTheSecretOfEachEditedRule() {
        String rule = "host all all %s ldap ldapbindpasswd=%s";
        ConfigDocument before =
                ttl(1).with("pg_hba", List.of(rule.formatted("a", "x"), rule.formatted("b", "y")));
        ConfigDocument after =
                ttl(1).with("pg_hba", List.of(rule.formatted("c", "y"), rule.formatted("a", "x")));

        assertThat(of(before).previous(after, 1)).contains(before);
    }

    @Test
    void aParameterThatIsOnlyNamedLikeASecretIsUndone() {
        ConfigDocument before = ttl(1).with("md5_password_warnings", "off");

        assertThat(of(before).previous(ttl(1), 1)).contains(before);
    }

    @Test
    void thePunctuationAfterASecretIsKept() {
        ConfigDocument before = command("export PGPASSWORD=a;b; psql 'password=c' --pass 'd e'f");

        assertThat(of(before).previous(ttl(1), 1))
                .contains(
                        command("export PGPASSWORD=******; psql 'password=******' --pass ******"));
    }
}
