package io.tamada.ctl;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Commands in the container of `pg1`, whose requests to the published addresses arrive from a
/// gateway.
class LocalMemberTest {
    @TempDir private Path home;
    private CtlFixture bench;
    private FakeMembers published;
    private FakeMembers listening;

    @BeforeEach
    void begin() {
        bench = new CtlFixture(home).pair();
        published = bench.api("published").answer("POST /restart", 403, "Access is denied");
        listening = bench.api("listening").answer("POST /restart", 200, "restarted successfully");
        bench.key(
                "members/pg1",
                bench.valueOf("members/pg1").replace(bench.members.url(), published.url()));
    }

    @AfterEach
    void end() {
        bench.close();
    }

    private void configure(String host, String more) {
        bench.config(
                "restapi: {listen: '%s', connect_address: '%s'%s}"
                        .formatted(
                                listening.address().replace("127.0.0.1", host),
                                published.address(),
                                more));
    }

    @ParameterizedTest
    @ValueSource(strings = {"0.0.0.0", "*", "", "[::]", "127.0.0.1"})
    void a_command_for_the_local_member_goes_to_its_listen_address(String host) {
        listening.confirming();
        configure(host, "");

        assertThat(bench.run("restart batman pg1 --force").code()).isZero();
        assertThat(published.commands()).isEmpty();
    }

    @Test
    void a_server_that_does_not_confirm_the_recipient_gets_no_command() {
        configure("0.0.0.0", "");

        assertThat(bench.run("restart batman pg1 --force").code()).isEqualTo(3);
        assertThat(listening.commands()).isEmpty();
        assertThat(published.commands()).hasSize(1);
    }

    @ParameterizedTest
    @ValueSource(strings = {", auth: 'u:p'", ", allowlist: [10.0.0.1]"})
    void with_access_rules_the_published_address_is_used(String rules) {
        listening.confirming();
        configure("0.0.0.0", rules);

        assertThat(bench.run("restart batman pg1 --force").code()).isEqualTo(3);
        assertThat(listening.requests()).isEmpty();
    }

    @Test
    void the_local_member_gets_a_cluster_wide_command_that_the_leader_denies() {
        bench.members
                .answer("PATCH /config", 403, "Access is denied")
                .answer("POST /restart", 403, "Access is denied");
        listening.confirming().answer("PATCH /config", 200, "{}");
        configure("0.0.0.0", "");

        assertThat(bench.run("pause").code()).isZero();
        assertThat(bench.run("restart batman pg0 --force").code()).isEqualTo(3);
        assertThat(listening.commands()).singleElement().asString().startsWith("PATCH /config");
    }
}
