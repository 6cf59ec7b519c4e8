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
        browser.open(host.rest().uri("/console/"));
        page.awaitText("#summary", "3 of 3 members healthy");
    }

    @Test
    void aDialogWhoseFirstRequestFailsOffersToTryAgain() throws IOException {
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
    void theEditorKeepsEditsAfterEscapeAndRefusesADuplicateKey() throws IOException {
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
    void aChangeDuringThePasswordPromptIsAskedAboutAndACancellationIsReported() throws IOException {
        page.press("Switchover…");
        page.schedule("2099-01-01T12:00");
        page.confirm("Switch over");
        page.awaitText("#sign-in-title", "Authentication required");
        Map<String, Object> request =
                Map.of("leader", leader.name(), "scheduled_at", "2098-06-01T12:00:00+00:00");
        assertThat(host.rest().post("/switchover", request).statusCode()).isEqualTo(202);
        page.awaitText("#notices", "2098");

        page.signIn();
        page.awaitText("#dialog-error", "The cluster has changed meanwhile");
        page.awaitText("#dialog-body", "replaces the scheduled switchover", "2098");

        browser.type(ESCAPE);
        page.press("Cancel it…");
        page.confirm("Cancel the switchover");
        page.awaitMessage("It was cancelled.");
    }

    @Test
    void aReinitReportsItsEnd() throws IOException {
        page.press("Reinitialize " + other);
        page.awaitText("#dialog-body", "to confirm");
        browser.run("document.querySelector('dialog [type=text]').value = '%s'".formatted(other));
        page.confirm("Reinitialize");
        page.signIn();
        page.awaitMessage(other + " was reinitialized");
    }

    /// This test comes last, because it leaves the cluster broken.
    @Test
    @Order(Integer.MAX_VALUE)
    void aFailoverProposesTheBestStandbyAndALostMemberLinksToTheOthers() throws Exception {
        cluster.configure(Map.of("pause", true));
        page.awaitText("#summary", "paused");
        String receiver = host.query("select pid from pg_stat_wal_receiver");
        ProcessHandle stalled = ProcessHandle.of(Long.parseLong(receiver)).orElseThrow();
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

        host.killHost();
        page.awaitSummary("bad", "This member is not responding");
        assertThat(browser.run("return document.querySelector('#others a').href"))
                .isEqualTo(other.rest().uri("/console/").toString());
        assertThat(browser.run("return document.querySelector('#others').checkVisibility()"))
                .isEqualTo("true");
    }
}
