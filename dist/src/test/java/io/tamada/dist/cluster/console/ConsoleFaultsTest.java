package io.tamada.dist.cluster.console;

import static io.tamada.dist.cluster.console.ConsolePage.ESCAPE;
import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.dist.cluster.fixture.Clusters;
import io.tamada.harness.Cluster;
import io.tamada.harness.Member;
import io.tamada.testkit.internal.Eventually;
import io.tamada.testkit.internal.Freezer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/// What the console does when a request fails or the cluster changes. The tests share one cluster
/// and one browser.
@Tag("integration")
@Tag("full")
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class ConsoleFaultsTest {

    @TempDir private static Path folder;
    @RegisterExtension private static final Clusters CLUSTERS = new Clusters();

    private static Cluster cluster;
    private static WebDriver browser;
    private static ConsolePage page;

    private Member leader;
    private Member host;
    private Member other;

    @BeforeAll
    static void start() throws IOException {
        ConsolePage.assumeBrowser();
        cluster = CLUSTERS.in(folder.resolve("cluster")).start();
        browser = WebDriver.start(Files.createDirectory(folder.resolve("browser")));
        page = new ConsolePage(browser);
    }

    @AfterAll
    static void close() {
        if (browser != null) {
            browser.close();
        }
    }

    @BeforeEach
    void open() throws IOException {
        cluster.awaitHealthy();
        leader = cluster.awaitPrimary();
        host = cluster.membersExcept(leader).getFirst();
        other = cluster.membersExcept(leader).getLast();
        browser.use("light", 1280, 900);
        browser.open(host.rest().uri("/console/"));
        page.awaitText("#summary", "3 of 3 members healthy");
    }

    @Test
    void a_dialog_whose_first_request_fails_offers_to_try_again() throws IOException {
        browser.run(
                "const f = fetch; window.restore = () => { window.fetch = f; }; window.fetch = (url, options) => url.includes('/plan') ? Promise.reject(new Error()) : f(url, options)");
        page.press("Switchover…");
        page.awaitText("#dialog-error", "is unreachable");
        assertThat(page.text("dialog")).doesNotContain("Asking the members");

        browser.run("restore()");
        page.confirm("Try again");
        page.schedule("12099-01-01T12:00");
        page.confirm("Switch over");
        assertThat(browser.run("return document.querySelector('dialog input:invalid').type"))
                .isEqualTo("datetime-local");
        assertThat(page.text("dialog")).doesNotContain("cannot be cancelled");
    }

    @Test
    void the_editor_keeps_edits_after_escape_and_refuses_a_duplicate_key() throws IOException {
        page.press("Edit configuration…");
        page.signIn();
        page.awaitText("#dialog-go:enabled", "Show the change");
        browser.run(
                "const t = document.querySelector('textarea'); t.value = t.value.replace('{', '{\"ttl\": 77,')");

        browser.type(ESCAPE + ESCAPE);
        page.awaitText("dialog[open] #dialog-error", "Discard your changes?");
        page.confirm("Show the change");
        page.awaitText("#dialog-error", "ttl appears twice");
    }

    @Test
    void a_change_during_the_password_prompt_is_asked_about_and_a_cancellation_is_reported()
            throws IOException {
        page.press("Switchover…");
        page.schedule("2099-01-01T12:00");
        page.confirm("Switch over");
        page.awaitText("#sign-in-title", "Authentication required");
        scheduleSwitchover("2098-06-01T12:00:00+00:00");

        page.signIn();
        page.awaitText("#dialog-error", "The cluster has changed meanwhile");
        page.awaitText("#dialog-body", "replaces the scheduled switchover", "2098");

        browser.type(ESCAPE);
        page.press("Cancel it…");
        page.confirm("Cancel the switchover");
        page.awaitMessage("It was cancelled.");
    }

    private void scheduleSwitchover(String at) throws IOException {
        Map<String, Object> request = Map.of("leader", leader.name(), "scheduled_at", at);
        assertThat(host.rest().post("/switchover", request).statusCode()).isEqualTo(202);
        page.awaitText("#notices", "Switchover on");
    }

    @Test
    void an_overridden_setting_needs_a_confirmation_and_its_values_fit_a_phone()
            throws IOException {
        browser.use("light", 320, 900);
        page.press("Edit configuration…");
        page.signIn();
        page.edit("c.postgresql.pg_hba = ['host replication replicator 192.0.2.1/32 reject']");
        page.confirm("Show the change");
        page.awaitText("#dialog-body", "postgresql.pg_hba", "overrides");
        assertThat(browser.run(ConsoleScripts.BROKEN_WORDS)).isEmpty();
        page.confirm("Apply");
        page.awaitText("#dialog-error", "Confirm each of the warnings first");
        assertThat(leader.rest().read("/config")).doesNotContain("192.0.2.1");

        browser.run("document.querySelector('dialog [type=checkbox]').click()");
        page.confirm("Apply");
        page.awaitMessage("The configuration was changed.");
        Eventually.await("it is stored", () -> leader.rest().read("/config").contains("192.0.2.1"));
    }

    @Test
    void a_reinit_asks_again_if_it_would_block_commits_after_the_password_prompt()
            throws Exception {
        String started = host.startTime();
        cluster.configure(Map.of("synchronous_mode", true, "synchronous_mode_strict", true));
        try {
            cluster.awaitSynchronousStandby();
            page.reinitialize(host);
            page.awaitText("#sign-in-title", "Authentication required");
            assertThat(page.text("#dialog-body")).doesNotContain("block");
            other.stop();
            page.awaitText("#notices", other + ": ");

            page.signIn();
            page.awaitText("#dialog-error", "The cluster has changed meanwhile");
            page.awaitText("#dialog-body .bad", "All commits will block");
            assertThat(host.startTime()).isEqualTo(started);
        } finally {
            other.start();
            cluster.configure(Map.of("synchronous_mode", false, "synchronous_mode_strict", false));
        }
    }

    @Test
    void planned_work_reports_its_end_and_shows_nothing_in_red() throws IOException {
        browser.run(ConsoleScripts.WATCH_RED);
        page.reinitialize(other);
        page.signIn();
        page.awaitMessage(other + " was reinitialized");
        for (Member member : List.of(other, leader)) {
            page.press("Restart " + member);
            page.confirm("Restart");
            page.awaitText("#results .good", "Restart " + member, "restarted successfully");
            cluster.awaitHealthy();
        }
        page.press("Make leader " + host);
        page.confirm("Switch over");
        page.awaitMessage("Successfully switched over");
        page.awaitSummary("good", host + " is the leader · 3 of 3 members healthy");

        assertThat(browser.run("return [...red].join(' | ')")).isEmpty();
    }

    @Test
    void an_abandoned_switchover_says_why_and_appears_in_the_history() throws Exception {
        ProcessHandle receiver = walReceiverOf(other);
        Freezer.freeze(receiver);
        try {
            leader.query("select pg_logical_emit_message(true, 'test', repeat('x', 100000))");
            page.press("Make leader " + other);
            page.confirm("Switch over");
            page.signIn();
            page.awaitText("#dialog-error", "Switchover failed: ", other.name());
            browser.type(ESCAPE);
            page.awaitText("#history", "Abandoned", "switchover from " + leader);
        } finally {
            Freezer.thaw(receiver);
        }
    }

    private static ProcessHandle walReceiverOf(Member standby) throws SQLException {
        String pid = standby.query("select pid from pg_stat_wal_receiver");
        return ProcessHandle.of(Long.parseLong(pid)).orElseThrow();
    }

    @Test
    void a_switchover_that_comes_due_during_a_pause_is_reported_as_missed() throws Exception {
        String at = leader.query("select to_json(now() + interval '15 s') #>> '{}'");
        scheduleSwitchover(at);
        cluster.configure(Map.of("pause", true));
        try {
            page.awaitText("#notices", "was missed, because the cluster is paused");
            String late = "select (now() - interval '5 s' > '%s')::int".formatted(at);
            Eventually.await("it is too late to catch up", () -> leader.query(late).equals("1"));
        } finally {
            cluster.configure(Map.of("pause", false));
        }
        page.awaitMessage("It did not take place: ");
        assertThat(leader.isPrimary()).isTrue();
    }

    @Test
    void a_failover_ends_a_scheduled_switchover_and_every_line_keeps_its_legend()
            throws IOException {
        String legend = "figure:has(#lag-chart) .reading";
        page.awaitText(legend, host.name(), other.name());
        scheduleSwitchover("2098-06-01T12:00:00+00:00");
        leader.killHost();
        try {
            Member next = cluster.awaitPrimaryAmong(List.of(host, other));
            page.awaitMessage("It was dropped, because " + next + " has become the leader.");
            assertThat(page.text("#notices")).doesNotContain("Switchover on");
            page.awaitText(legend, next + " –");
            assertThat(browser.run(ConsoleScripts.LINES_WITHOUT_LEGEND)).isEmpty();
        } finally {
            leader.start();
        }
    }

    @Test
    void a_member_that_leaves_during_a_refresh_is_shown_once() throws IOException {
        browser.run(ConsoleScripts.LEADER_LEAVES);
        page.awaitText("#summary", "of 4 members");
        assertThat(browser.run("return document.querySelectorAll('.member').length"))
                .isEqualTo("3");
    }

    @Test
    void a_page_that_loses_its_member_turns_red_and_shows_no_green_leader() throws IOException {
        assertThat(browser.run(ConsoleScripts.HEADER_COLORS)).isEqualTo("grey grey green");
        host.killHost();
        try {
            page.awaitSummary("bad", "This member is not responding");
            assertThat(browser.run(ConsoleScripts.HEADER_COLORS)).isEqualTo("red red grey");
        } finally {
            host.start();
        }
        page.awaitSummary("good", "3 of 3 members healthy");
    }

    /// This test comes last, because it leaves the cluster broken.
    @Test
    @Order(Integer.MAX_VALUE)
    void a_failover_proposes_the_best_standby_and_a_lost_member_links_to_the_others()
            throws Exception {
        cluster.configure(Map.of("pause", true));
        page.awaitText("#summary", "paused");
        ProcessHandle stalled = walReceiverOf(host);
        Freezer.freeze(stalled);
        try {
            leader.query("select pg_logical_emit_message(true, 'test', repeat('x', 100000))");
            String end = leader.query("select pg_current_wal_flush_lsn()");
            Eventually.await(
                    "the other standby has the WAL",
                    () ->
                            other.query(
                                            "select (pg_last_wal_receive_lsn() >= '%s')::int"
                                                    .formatted(end))
                                    .equals("1"));
            leader.killHost();
            page.press("Choose a leader…");
            page.awaitText("#dialog-body", host + " lacks");
            assertThat(page.value("dialog select")).isEqualTo(other.name());

            page.choose(host.name());
            page.awaitText("#dialog-body", "I accept this loss");
            page.confirm("Fail over");
            page.awaitText("#dialog-error", "Confirm the loss first");
            browser.type(ESCAPE);
        } finally {
            Freezer.thaw(stalled);
        }

        other.killPostmaster();
        page.awaitText("#notices", "start it with tamadactl restart", "or end the pause");

        // A member that is lost during a refresh fails the requests that it was passing on.
        browser.run(
                "const f = fetch; window.fetch = (url, options) => url.includes('/members/') ? Promise.reject(new Error()) : f(url, options)");
        page.awaitRefresh();
        host.killHost();
        page.awaitSummary("bad", "This member is not responding");
        assertThat(browser.run("return [...document.querySelectorAll('#others a')].join()"))
                .isEqualTo(other.rest().uri("/console/").toString());
        assertThat(browser.run("return document.querySelector('#others').checkVisibility()"))
                .isEqualTo("true");
    }
}
