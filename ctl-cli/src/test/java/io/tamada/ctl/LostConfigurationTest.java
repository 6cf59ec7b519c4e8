package io.tamada.ctl;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The members have started with a new DCS, and only their own copies have the configuration.
class LostConfigurationTest {

    private static final String STOPPED = "{\"api_url\":\"API\",\"state\":\"stopped\"%s}";

    @Test
    void a_pause_that_the_members_remember_is_shown_and_ended(@TempDir Path home) {
        try (CtlFixture bench = new CtlFixture(home)) {
            // The first member has no data, and so no copy.
            bench.key("initialize", "7711428675501749787")
                    .key("members/pg0", STOPPED.formatted(""))
                    .key("members/pg1", STOPPED.formatted(",\"pause\":true"))
                    .reporting();
            bench.api("pg0").answer("PATCH /config", 503, "There is no valid configuration");
            bench.api("pg1").answer("PATCH /config", 200, "{}");

            assertThat(bench.run("list").out()).contains("Maintenance mode: on");
            assertThat(bench.run("resume --force").out()).contains("cluster management is resumed");
            assertThat(bench.api("pg1").requests()).contains("PATCH /config {\"pause\": null}");
        }
    }

    @Test
    void a_member_of_an_earlier_release_is_skipped(@TempDir Path home) {
        try (CtlFixture bench = new CtlFixture(home)) {
            bench.key("initialize", "7711428675501749787")
                    .key("members/pg0", STOPPED.formatted(",\"pause\":true"))
                    .key("members/pg1", STOPPED.formatted(",\"pause\":true"))
                    .reporting();
            bench.api("pg0").answer("PATCH /config", 503, "There is no valid configuration");
            bench.api("pg1").answer("PATCH /config", 200, "{}");

            assertThat(bench.run("resume --force").out()).contains("cluster management is resumed");
        }
    }
}
