package io.tamada.dist.cluster.console;

import static io.tamada.dist.cluster.console.ConsolePage.ENTER;
import static io.tamada.dist.cluster.console.ConsolePage.ESCAPE;
import static io.tamada.dist.cluster.console.ConsolePage.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.dist.cluster.fixture.Clusters;
import io.tamada.dist.cluster.fixture.SampleCluster;
import io.tamada.harness.Account;
import io.tamada.harness.Cluster;
import io.tamada.harness.Member;
import io.tamada.testkit.internal.Eventually;
import io.tamada.testkit.internal.Freezer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests the console in a real browser, against a real cluster. Screenshots are left in
/// `target/console`. Run with `-Dconsole.rewrite` to replace the one in the manual.
@Tag("integration")
class ConsoleTest {

    private static final int PHONE = 320;
    private static final int DESKTOP = 1280;

    @TempDir private static Path folder;
    @RegisterExtension private static final Clusters CLUSTERS = new Clusters();

    private static Cluster cluster;
    private WebDriver browser;
    private ConsolePage page;
    private Member host;

    @BeforeAll
    static void startCluster() throws IOException {
        ConsolePage.assumeBrowser();
        cluster = CLUSTERS.in(folder.resolve("cluster")).start();
    }

    /// Opens the console of a replica: every member serves it, and passes on what is for others.
    @BeforeEach
    void open() throws IOException {
        cluster.awaitHealthy();
        Member leader = cluster.awaitPrimary();
        host = cluster.membersExcept(leader).getFirst();
        browser = WebDriver.start(Files.createTempDirectory(folder, "browser"));
        page = new ConsolePage(browser);
        browser.use("light", DESKTOP, 900);
        browser.open(host.rest().uri("/console/"));
        Eventually.await(
                "the members are shown",
                TIMEOUT,
                () ->
                        browser.run("return document.querySelectorAll('.member').length")
                                .equals("3"));
    }

    @AfterEach
    void close() {
        if (browser != null) {
            browser.close();
        }
    }

    @Test
    void a_switchover_is_done_with_the_keyboard_alone() throws IOException {
        Member before = cluster.awaitPrimary();
        page.tabTo("Switchover…");
        browser.type(ENTER);
        Eventually.await(
                "the dialog asks",
                () -> page.dialogTitle().equals("Switchover from " + before.name()));
        browser.type(host.name());
        page.tabTo("Switch over");
        browser.type(ENTER);
        page.signIn("not-it");
        Eventually.await(
                "the password is called wrong",
                () -> page.text("dialog p.bad[role=alert]").contains("password is wrong"));
        assertThat(page.value("dialog[open] input[autocomplete=username]"))
                .isEqualTo(Account.OPERATOR.user());
        page.signIn();
        page.awaitMessage("Successfully switched over to \"" + host.name() + "\"");

        assertThat(cluster.awaitPrimary().name()).isEqualTo(host.name());
        Eventually.await(
                "the console shows the new leader",
                TIMEOUT,
                () -> {
                    assertThat(page.text("#summary"))
                            .as(page.text("#notices"))
                            .contains(host.name() + " is the leader · 3 of 3 members healthy");
                    return page.text(".leads .name").startsWith(host.name())
                            && page.text("#lease-left").endsWith(" s");
                });
        assertThat(page.focused()).as("where the keyboard is afterwards").isEqualTo("Switchover…");
        Eventually.await(
                "the lease is shown as it runs",
                () ->
                        browser.run("return document.querySelector('#lease').value > 0")
                                .equals("true"));
        Eventually.await(
                "the journal is shown", () -> page.text("#journal").contains("leader key"));
        String reason = "switchover from " + before;
        Eventually.await("it says why", () -> page.text("#history li").contains(reason));
        assertThat(page.text("#history li .kind")).isEqualTo("Switchover");
        browser.run("document.querySelector('#history summary').click()");
        Eventually.await(
                "the journals of both tell it step by step",
                () -> {
                    String steps = page.text("#history li .steps");
                    return steps.contains("demoting self in favor of " + host.name())
                            && steps.contains("promoted self to leader");
                });
    }

    @Test
    void two_tabs_do_not_overwrite_each_other() throws IOException {
        String first = browser.currentTab();
        openEditor();
        String second = browser.openTab(host.rest().uri("/console/"));
        openEditor();
        page.edit("c.maximum_lag_on_failover = 8000000; c.max_timelines_history = 500");

        browser.switchTo(first);
        page.edit("c.maximum_lag_on_failover = 12000000");
        page.confirm("Show the change");
        page.confirm("Apply");
        page.awaitMessage("The configuration was changed.");

        browser.switchTo(second);
        page.confirm("Show the change");
        page.awaitText(
                "#dialog-error", "maximum_lag_on_failover is now 12000000; you entered 8000000");
        page.confirm("Show the change");
        page.awaitText("dialog .changes", "500");
        cluster.configure(Map.of("primary_start_timeout", 301));
        page.confirm("Apply");
        page.awaitText("#dialog-error", "is not applied yet");
        page.confirm("Apply");
        page.awaitMessage("The configuration was changed.");
        assertThat(host.rest().read("/config"))
                .contains(
                        "\"maximum_lag_on_failover\": 12000000",
                        "\"max_timelines_history\": 500",
                        "\"primary_start_timeout\": 301");
    }

    @Test
    @Tag("full")
    void a_concurrent_change_of_a_parameter_or_a_list_is_shown() throws Exception {
        int limit = Integer.parseInt(cluster.awaitPrimary().query("show max_connections"));
        openEditor();
        page.edit("c.postgresql.parameters.max_connections = 180; c.ignore_slots = [{name: 'b'}]");
        try {
            cluster.ctl(
                    "edit-config",
                    "--force",
                    "-p",
                    "max_connections=220",
                    "-s",
                    "ignore_slots=[{name: a}]");
            page.confirm("Show the change");
            page.awaitText(
                    "#dialog-error",
                    "max_connections is now 220; you entered 180",
                    "ignore_slots is now [{\"name\":\"a\"}]; you entered [{\"name\":\"b\"}]");

            page.edit("c.ignore_slots.push({name: 'b'})");
            page.confirm("Show the change");
            page.confirm("Apply");
            page.awaitMessage("The configuration was changed.");
            assertThat(host.rest().read("/config").replaceAll("\\s", ""))
                    .contains("\"max_connections\":220", "[{\"name\":\"a\"},{\"name\":\"b\"}]");
        } finally {
            setMaxConnections(limit);
        }
    }

    @Test
    @Tag("full")
    void a_refused_edit_is_not_stored_and_can_be_corrected() throws IOException {
        String stored = host.rest().read("/config");
        openEditor();
        page.edit("c.postgresql.parameters.work_mem = '5MB'");
        for (String value : List.of("'abc'", "-5", "9999999")) {
            page.edit("c.postgresql.parameters.max_connections = " + value);
            assertRefused("max_connections");
        }
        page.edit(
                "delete c.postgresql.parameters.max_connections; c.postgresql.parameters.max_conections = 80");
        assertRefused("max_conections");
        page.edit("delete c.postgresql.parameters.max_conections; c.synchronous_mod = true");
        assertRefused("synchronous_mod");
        assertThat(host.rest().read("/config")).isEqualTo(stored);

        page.edit("delete c.synchronous_mod");
        page.confirm("Show the change");
        page.awaitText("dialog .changes", "5MB");
        browser.use("light", PHONE, 900);
        browser.screenshot(
                Files.createDirectories(Path.of("target", "console")).resolve("review.png"));
        page.press("Back");
        assertThat(page.value("textarea")).contains("5MB");
    }

    @Test
    @Tag("full")
    void markup_in_the_configuration_stays_text() throws Exception {
        cluster.ctl("edit-config", "--force", "-s", "check_timeline=<b>bold</b>");
        try {
            page.awaitText("#notices", "<b>bold</b>");
        } finally {
            cluster.configure(Map.of("check_timeline", false));
        }
    }

    private void assertRefused(String setting) throws IOException {
        page.confirm("Show the change");
        page.awaitText("#dialog-error", "This change is refused", setting);
        assertThat(page.text("#dialog-error")).doesNotContain("using", "is used");
        assertThat(page.text("#dialog-go")).isEqualTo("Show the change");
    }

    private void openEditor() throws IOException {
        page.press("Edit configuration…");
        page.signIn();
        page.awaitText("#dialog-go:enabled", "Show the change");
    }

    @Test
    void a_dialog_names_the_switchover_that_it_would_replace() throws IOException {
        Member leader = cluster.awaitPrimary();
        page.press("Switchover…");
        page.schedule("2099-02-02T12:00");
        Map<String, Object> other =
                Map.of(
                        "leader",
                        leader.name(),
                        "candidate",
                        host.name(),
                        "scheduled_at",
                        "2098-06-01T12:00:00+00:00");
        assertThat(host.rest().post("/switchover", other).statusCode()).isEqualTo(202);
        page.awaitText("#notices", "Switchover to " + host);
        page.confirm("Switch over");
        page.awaitText("#dialog-error", "nothing was done yet");
        page.awaitText("#dialog-body", "replaces the scheduled switchover to " + host, "2098");
        browser.type(ESCAPE);

        page.press("Switchover…");
        page.awaitText("#dialog-body", "replaces the scheduled switchover to " + host, "2098");
        browser.type(ESCAPE);
        page.press("Cancel it…");
        page.awaitText("#dialog-body", "removes the scheduled switchover to " + host);
        Map<String, Object> third =
                Map.of("leader", leader.name(), "scheduled_at", "2097-06-01T12:00:00+00:00");
        assertThat(host.rest().post("/switchover", third).statusCode()).isEqualTo(202);
        page.awaitText("#notices", "2097");
        page.confirm("Cancel the switchover");
        page.awaitText("#dialog-body", "removes the scheduled switchover to the best", "2097");
        page.confirm("Cancel the switchover");
        page.signIn();
        page.awaitMessage("scheduled switchover deleted");
    }

    @Test
    @Tag("full")
    void a_reinit_that_would_block_commits_says_so() throws IOException {
        Member other = otherStandby();
        Path hold = holdClones(host);
        cluster.configure(Map.of("synchronous_mode", true, "synchronous_mode_strict", true));
        try {
            cluster.awaitSynchronousStandby();
            page.press("Reinitialize " + host);
            page.awaitText("#dialog-body", "is replaced with a clone");
            assertThat(page.text("#dialog-body")).doesNotContain("block");
            browser.type(ESCAPE);
            other.stop();
            page.awaitText("#notices", other + ": ");
            page.awaitRefresh();
            page.press("Reinitialize " + host);
            page.awaitText("#dialog-body .bad", "All commits will block until the clone is done");
            browser.run(
                    "document.querySelector('dialog [type=text]').value = '%s'".formatted(host));
            page.confirm("Reinitialize");
            page.signIn();
            page.awaitText("#notices", "creating replica", "commits are blocked");
            assertThat(
                            browser.run(
                                    "return [...document.querySelectorAll('#notices li > span')].map(n => n.firstChild.data).join()"))
                    .as(page.text("#notices"))
                    .contains("commits are blocked");

            Files.delete(hold);
            page.awaitSummary("warn", "2 of 3 members healthy");
        } finally {
            Files.deleteIfExists(hold);
            other.start();
            cluster.configure(Map.of("synchronous_mode", false, "synchronous_mode_strict", false));
        }
    }

    @Test
    @Tag("full")
    void a_synchronous_switchover_threatens_no_commits() throws IOException {
        cluster.configure(Map.of("synchronous_mode", true));
        try {
            cluster.awaitSynchronousStandby();
            page.awaitText("#failover", "lose no commits");
            browser.run(ConsoleScripts.WATCH_HEADER);
            Member next = cluster.synchronousStandbys().getFirst();
            cluster.switchOver(cluster.awaitPrimary(), next);
            page.awaitSummary("good", next + " is the leader");
            assertThat(browser.run("return [...shown].join('; ')")).doesNotContain("could lose");
        } finally {
            cluster.configure(Map.of("synchronous_mode", false));
        }
    }

    /// Makes the clones of a member wait as long as the returned file exists.
    private static Path holdClones(Member member) throws IOException {
        Path hold = Files.createFile(member.folder().resolve("hold"));
        Path script = member.folder().resolve("hold.sh");
        Files.writeString(script, "while [ -e '%s' ]; do sleep 0.2; done; exit 1".formatted(hold));
        member.edit(
                "postgresql: {create_replica_methods: [hold, basebackup], hold: {command: 'sh %s'}}"
                        .formatted(script));
        member.rest().post("/reload", Map.of());
        return hold;
    }

    @Test
    @Tag("full")
    void a_lowered_limit_names_the_order_of_the_restarts() throws Exception {
        Member leader = cluster.awaitPrimary();
        int limit = Integer.parseInt(leader.query("show max_connections"));
        setMaxConnections(limit - 5);
        page.awaitText(
                "#notices",
                "Restart in this order: %s, %s, %s.".formatted(leader, host, otherStandby()),
                "Restart " + leader + "…");
        page.press("Restart " + host);
        page.awaitText("#dialog-body", "will still be pending", "only after its primary");
        page.confirm("Restart");
        page.signIn();
        page.awaitMessage("restarted successfully");
        page.awaitRefresh();
        page.awaitText("#notices", "Restart in this order: %s, %s".formatted(leader, host));

        for (Member next : List.of(leader, host, otherStandby())) {
            cluster.awaitHealthy();
            page.press("Restart " + next + "…");
            page.confirm("Restart");
            page.awaitText("#results .good", "Restart " + next, "restarted successfully");
        }
        Eventually.await(
                "no restart is pending",
                TIMEOUT,
                () -> !page.text("#notices").contains("a restart"));
        assertThat(host.query("show max_connections")).isEqualTo(String.valueOf(limit - 5));
    }

    private static void setMaxConnections(int value) throws IOException {
        cluster.configure(
                Map.of("postgresql", Map.of("parameters", Map.of("max_connections", value))));
    }

    private Member otherStandby() {
        return cluster.membersExcept(cluster.awaitPrimary()).stream()
                .filter(member -> member != host)
                .findFirst()
                .orElseThrow();
    }

    @Test
    void a_refresh_keeps_the_focus_and_ends_an_outdated_result() throws IOException {
        page.press("Pause…");
        page.confirm("Pause");
        page.signIn();
        page.awaitMessage("Paused.");
        page.awaitText("#notices button", "Resume…");
        browser.run(
                "document.querySelector('#notices button').focus(); getSelection().selectAllChildren(document.querySelector('.leads h3'))");
        page.awaitRefresh();
        assertThat(browser.run("return String(getSelection())"))
                .isEqualTo(cluster.awaitPrimary().name());
        browser.type(ENTER);
        page.confirm("Resume");
        page.awaitMessage("Resumed.");
        page.awaitText("#pause", "Pause…");

        cluster.configure(Map.of("pause", true));
        try {
            page.awaitSummary("warn", "paused");
            assertThat(page.text("#results")).isEmpty();
        } finally {
            cluster.configure(Map.of("pause", false));
        }
    }

    @Test
    @Tag("full")
    void a_dialog_outlasts_a_refresh_and_returns_the_focus() throws IOException {
        page.press("Restart " + host);
        page.schedule("2099-01-01T12:00");
        page.awaitRefresh();
        assertThat(page.value("dialog [type=datetime-local]")).isEqualTo("2099-01-01T12:00");
        browser.type(ESCAPE);
        Eventually.await("the focus returns", () -> page.focused().equals("Restart " + host));
    }

    @Test
    @Tag("full")
    void a_command_outlives_its_dialog_and_its_result_expires() throws IOException {
        browser.run(ConsoleScripts.SLOW_COMMANDS);
        page.press("Make leader " + host);
        page.confirm("Switch over");
        page.signIn();
        page.awaitText("dialog[open]", "It goes on if you close this dialog");
        page.press("Close");
        page.awaitMessage("still running");
        page.press("Edit configuration…");
        page.edit("c.ttl = 77");

        browser.run("release()");
        page.awaitText("#results .good", "Switchover from ", "Successfully switched over");
        assertThat(page.value("dialog[open] textarea")).contains("\"ttl\": 77");
        page.press("Cancel");
        page.awaitText("#history summary", "to " + host);
        browser.run("document.querySelector('#history summary').focus()");
        Eventually.await("the result expires", TIMEOUT, () -> page.text("#results").isEmpty());
        browser.type(ENTER);
        page.awaitText("#history details[open]", "promoted self to leader");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    @Tag("full")
    void a_leader_that_stops_at_once_has_its_own_entry_in_the_history(boolean killed)
            throws IOException {
        Member first = cluster.awaitPrimary();
        Member brief = otherStandby();
        // Otherwise the first leader may win again.
        tag(first, true);
        try {
            Cluster.askForSwitchover(first, brief);
            cluster.awaitPrimaryAmong(List.of(brief));
            if (killed) {
                brief.killHost();
            } else {
                brief.stop();
            }
            cluster.awaitPrimaryAmong(List.of(host));
            browser.open(host.rest().uri("/console/"));
            page.awaitText("#history li", brief + " → " + host);
            assertThat(page.text("#history li .kind")).isIn("Failover", "Handover");
            page.awaitText("#history > li:nth-child(2)", "Switchover", first + " → " + brief);
        } finally {
            brief.start();
            tag(first, false);
        }
        page.awaitText(
                "#history li",
                brief + " → " + host,
                killed ? "lease of " + brief + " expired" : "agent on " + brief + " was stopped");
        page.awaitText("#history > li:nth-child(2)", "Switchover", first + " → " + brief);
    }

    private static void tag(Member member, boolean nofailover) throws IOException {
        member.edit("tags: {nofailover: %s}".formatted(nofailover));
        member.rest().post("/reload", Map.of());
    }

    @Test
    @Tag("full")
    void a_member_that_stops_or_starts_blames_no_other() throws IOException {
        page.press("Edit configuration…");
        page.declineSignIn();
        page.awaitText("#dialog-error", "You need to sign in");
        browser.run(ConsoleScripts.WATCH_HEADER);
        for (int round = 0; round < 3; round++) {
            host.stop();
            try {
                page.awaitSummary("bad", "This member is not responding");
            } finally {
                host.start();
            }
            page.awaitSummary("good", "3 of 3 members healthy");
        }
        assertThat(browser.run("return [...shown].join('; ')"))
                .doesNotContain("Unavailable", "Sign in");
    }

    @Test
    @Tag("full")
    void a_member_is_drained_and_tagged_in_the_console() throws Exception {
        page.press("Drain " + host.name());
        page.confirm("Drain");
        page.signIn();
        page.awaitMessage(host.name() + " is drained");
        page.press("Undrain " + host.name());
        page.confirm("Undrain");
        page.awaitMessage(host.name() + " is not drained");

        page.press("Tag " + host.name());
        browser.type("rack" + ConsolePage.TAB + "7");
        page.confirm("Review");
        page.confirm("Change the tag");
        page.awaitMessage("the tag rack=7");
        assertThat(page.dialogTitle()).isEmpty();
        cluster.ctl("tag", host.name(), "--unset", "rack", "--force");
    }

    @Test
    @Tag("full")
    void scheduled_operations_are_shown_and_can_be_cancelled() throws IOException {
        page.press("Restart " + host.name());
        page.schedule("2099-01-01T12:00");
        page.confirm("Restart");
        page.signIn();
        page.awaitMessage("Restart scheduled");
        Eventually.await(
                "the plan is shown",
                TIMEOUT,
                () -> page.text("#notices").contains("Restart of " + host.name() + " on "));
        page.press("Cancel it…");
        page.confirm("Cancel the restart");
        page.awaitMessage("scheduled restart deleted");
        Eventually.await(
                "the plan is gone", TIMEOUT, () -> !page.text("#notices").contains("Restart of "));
    }

    @Test
    @Tag("full")
    void members_and_the_configuration_are_managed_in_the_console() throws IOException {
        Member leader = cluster.awaitPrimary();
        page.press("Pause…");
        page.confirm("Pause");
        page.signIn();
        page.awaitMessage("Paused.");
        awaitConfiguration(leader, text -> text.contains("\"pause\": true"));
        Eventually.await(
                "the pause is shown",
                () -> page.text("#summary").contains("paused: no automatic failover"));
        page.press("Resume…");
        page.confirm("Resume");
        page.awaitMessage("Resumed.");
        awaitConfiguration(leader, text -> !text.contains("\"pause\""));

        page.press("Edit configuration…");
        Eventually.await(
                "the configuration is there",
                () -> page.value("textarea").contains("\"loop_wait\": 1"));
        browser.run(
                "const t = document.querySelector('textarea'); t.value = t.value.replace('\"ttl\": 20', '\"ttl\": 21')");
        page.confirm("Show the change");
        Eventually.await(
                "the change is shown",
                () ->
                        page.text("dialog .changes tbody")
                                .replaceAll("\\s+", " ")
                                .equals("ttl 20 21"));
        page.confirm("Apply");
        page.awaitMessage("The configuration was changed.");
        awaitConfiguration(leader, text -> text.contains("\"ttl\": 21"));

        Member other = otherStandby();
        page.press("Restart " + other.name());
        page.confirm("Restart");
        page.awaitMessage("restarted successfully");
        cluster.awaitHealthy();
        page.press("Reinitialize " + other.name());
        page.confirm("Reinitialize");
        Eventually.await(
                "the name is asked for",
                () -> page.text("#dialog-error").startsWith("The name does not match"));
        browser.type(ESCAPE);
    }

    @Test
    @Tag("full")
    void a_missing_member_can_be_removed_and_return() throws IOException {
        Member leader = cluster.awaitPrimary();
        page.awaitSummary("good", "3 of 3 members healthy");
        ProcessHandle agent = leader.agent().orElseThrow();
        Freezer.freeze(agent);
        try {
            page.awaitSummary("warn", "2 of 3 members healthy");
            Eventually.await(
                    "the lost member is shown",
                    TIMEOUT,
                    () -> page.text(".member.missing").contains(leader.name()));
            page.press("Remove " + leader.name());
            page.confirm("Remove");
            page.signIn();
            page.awaitMessage(leader.name() + " was removed");
            // It is still a voter of the embedded DCS.
            page.awaitSummary("warn", "2 of 2 members healthy");
            page.awaitText("#notices", "remove-store-server");
        } finally {
            Freezer.thaw(agent);
        }
        page.awaitSummary("good", "3 of 3 members healthy");
    }

    @Test
    @Tag("full")
    void a_switchover_is_recognized_without_the_former_leaders_journal() throws IOException {
        Member former = cluster.awaitPrimary();
        cluster.switchOver(former, host);
        cluster.awaitHealthy();
        former.stop();
        try {
            browser.open(host.rest().uri("/console/"));
            Eventually.await(
                    "the label",
                    TIMEOUT,
                    () -> page.text("#history li").contains("switchover from " + former));
            assertThat(page.text("#history li .kind")).isEqualTo("Switchover");
        } finally {
            former.start();
        }
    }

    @Test
    @Tag("full")
    void a_shutdown_is_no_failover_with_or_without_the_former_leaders_journal() throws IOException {
        Member former = cluster.awaitPrimary();
        former.stop();
        try {
            cluster.awaitPrimaryAmong(cluster.membersExcept(former));
            awaitChange(host, "Handover", former + " was shut down");
        } finally {
            former.start();
        }
        cluster.awaitHealthy();
        awaitChange(host, "Handover", "the agent on " + former + " was stopped");
    }

    @Test
    @Tag("full")
    void a_leader_that_is_stopped_and_leads_again_has_not_failed_over() throws IOException {
        Cluster single = CLUSTERS.in(folder.resolve("single")).members(1).start();
        Member member = single.awaitPrimary();
        stopAsIfAtOnce(member, "bootstrap_lead");
        member.start();
        awaitChange(single.awaitPrimary(), "Restart", "the agent on " + member + " was stopped");
    }

    @Test
    @Tag("full")
    void a_short_term_is_not_explained_by_an_earlier_one() throws IOException {
        Member former = cluster.awaitPrimary();
        cluster.switchOver(former, host);
        cluster.awaitHealthy();
        cluster.switchOver(host, former);
        cluster.awaitHealthy();
        try {
            stopAsIfAtOnce(former, "promote");
            cluster.awaitPrimaryAmong(cluster.membersExcept(former));
        } finally {
            former.start();
        }
        cluster.awaitHealthy();
        awaitChange(host, "Handover", "the agent on " + former + " was stopped");
    }

    /// Leaves the journal of a leader that was stopped before its first cycle in steady state.
    private static void stopAsIfAtOnce(Member leader, String firstRule) throws IOException {
        leader.stop();
        Path journal = Path.of(leader.data() + ".journal");
        List<String> lines = new ArrayList<>(Files.readAllLines(journal));
        String first =
                lines.reversed().stream()
                        .filter(line -> line.contains("\"rule\":\"" + firstRule + "\""))
                        .findFirst()
                        .orElseThrow();
        lines.subList(lines.indexOf(first), lines.size())
                .removeIf(line -> line.contains("\"rule\":\"leads\""));
        Files.write(journal, lines);
    }

    private void awaitChange(Member server, String kind, String reason) throws IOException {
        browser.open(server.rest().uri("/console/"));
        Eventually.await(
                "the label",
                TIMEOUT,
                () -> {
                    assertThat(page.text("#history li")).contains(reason);
                    return true;
                });
        assertThat(page.text("#history li .kind")).isEqualTo(kind);
    }

    /// Neither the survivors' pages nor the lost host's own page stay green.
    @Test
    @Tag("full")
    void a_host_that_stops_responding_is_shown_everywhere() throws IOException {
        Member leader = cluster.awaitPrimary();
        page.awaitSummary("good", "3 of 3 members healthy");
        assertThat(page.text("#failover")).startsWith("A failover would promote ");
        assertThat(page.text("#age")).matches("Updated \\d+ s ago");
        ProcessHandle agent = leader.agent().orElseThrow();
        Freezer.freeze(agent);
        try {
            Eventually.await(
                    "the lost member is shown",
                    TIMEOUT,
                    () -> page.text(".member.missing").contains(leader.name()));
            page.awaitSummary("warn", "2 of 3 members healthy");
            assertThat(page.text("#notices"))
                    .contains(leader.name() + ": is missing", "critical · start it");
            assertThat(page.text("#notices .consequence")).contains("DCS server");
            assertThat(page.text("#notices")).doesNotContain("remove-store-server");

        } finally {
            Freezer.thaw(agent);
        }
        page.awaitSummary("good", "3 of 3 members healthy");

        ProcessHandle own = host.agent().orElseThrow();
        Freezer.freeze(own);
        try {
            page.awaitSummary("bad", "This member is not responding");
            assertThat(page.text("#failover")).isEmpty();
        } finally {
            Freezer.thaw(own);
        }
        page.awaitSummary("good", "3 of 3 members healthy");
    }

    @Test
    @Tag("full")
    void the_console_is_accessible_in_every_theme_and_screen_width() throws IOException {
        assertThat(page.focusOrder(18))
                .startsWith("Skip to the members", "Switchover…", "Pause…", "Edit configuration…")
                .contains("Restart " + host.name(), "Reinitialize " + host.name())
                .doesNotContain("");
        List<String> roles =
                List.of("button", "link", "meter", "list", "image", "heading", "combobox");
        Eventually.await("all is drawn", () -> browser.controls().keySet().containsAll(roles));
        Map<String, List<String>> controls = browser.controls();
        for (String role : roles) {
            assertThat(controls.get(role)).as("names of every " + role).doesNotContain("");
        }
        Files.createDirectories(Path.of("target", "console"));
        for (String scheme : List.of("light", "dark")) {
            for (int width : List.of(PHONE, DESKTOP)) {
                browser.use(scheme, width, 900);
                look(scheme, width);
            }
        }
    }

    @Test
    @Tag("full")
    void the_manuals_screenshot_shows_a_healthy_cluster() throws Exception {
        try (Cluster sample =
                SampleCluster.start(CLUSTERS.in(folder.resolve("sample")).names("node"), false)) {
            browser.open(sample.standbys().getFirst().rest().uri("/console/"));
            page.awaitSummary("good", "3 of 3 members healthy");
            Eventually.await(
                    "the lease and the promise are shown",
                    TIMEOUT,
                    () ->
                            page.text("#lease-left").endsWith(" s")
                                    && page.text("#failover").contains("lose no commits"));
            photographMembers();
        }
    }

    private void photographMembers() throws IOException {
        String bottom =
                browser.run(
                        """
                        const members = [...document.querySelectorAll('.member')];
                        return Math.ceil(Math.max(...members.map(m => m.getBoundingClientRect().bottom)))
                        """);
        int margin = 20;
        browser.use("light", DESKTOP, Integer.parseInt(bottom) + margin);
        Path images =
                System.getProperty("console.rewrite") == null
                        ? Path.of("target", "console")
                        : Path.of("..", "docs", "images");
        browser.screenshot(Files.createDirectories(images).resolve("console.png"));
    }

    @Test
    @Tag("full")
    void the_console_loads_nothing_from_other_origins() throws IOException {
        String origin = host.rest().uri("/").toString();
        Eventually.await(
                "the page goes on asking",
                () ->
                        browser.run("return performance.getEntriesByType('resource').length > 12")
                                .equals("true"));

        assertThat(browser.requests()).isNotEmpty().allMatch(address -> address.startsWith(origin));
        assertThat(browser.complaints()).isEmpty();
    }

    /// What is on the page fits the screen, differs enough from its ground, and is kept as a
    /// picture.
    private void look(String scheme, int width) throws IOException {
        String seen = scheme + " at " + width;
        assertThat(browser.run("return document.documentElement.scrollWidth <= innerWidth"))
                .as("it fits: " + seen)
                .isEqualTo("true");
        assertThat(browser.run(ConsoleScripts.PALE_TEXTS)).as("contrast: " + seen).isEqualTo("");
        browser.run(ConsoleScripts.CROWDED_CHART);
        Eventually.await("the chart", () -> !browser.run("return overprinted").equals("null"));
        assertThat(browser.run("return overprinted")).as("chart labels: " + seen).isEmpty();
        int height = Integer.parseInt(browser.run("return document.documentElement.scrollHeight"));
        browser.use(scheme, width, height);
        browser.screenshot(Path.of("target", "console", scheme + "-" + width + ".png"));
        browser.use(scheme, width, 900);
        browser.run("document.querySelector('#switchover').click()");
        Eventually.await(
                "the dialog asks", () -> page.dialogTitle().startsWith("Switchover from "));
        assertThat(browser.run(ConsoleScripts.PALE_TEXTS)).as("contrast: " + seen).isEqualTo("");
        browser.screenshot(Path.of("target", "console", scheme + "-" + width + "-dialog.png"));
        browser.type(ESCAPE);
        Eventually.await("the dialog is closed", () -> page.dialogTitle().isEmpty());
    }

    /// What a member shows is what it saw last, so a change may take a moment.
    private static void awaitConfiguration(Member member, Predicate<String> expected) {
        Eventually.await(
                "the change arrived at " + member.name(),
                () -> expected.test(member.rest().read("/config")));
    }
}
