package io.tamada.dist.cluster.console;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.tamada.dist.Programs;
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
import java.time.Duration;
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

/// The console in a real browser, before a real cluster. Screenshots are left in `target/console`.
/// Run with `-Dconsole.rewrite` to replace the one in the manual.
@Tag("integration")
class ConsoleTest {

    private static final Duration PATIENCE = Duration.ofSeconds(60);
    private static final String TAB = "\uE004";
    private static final String ENTER = "\uE007";
    private static final String ESCAPE = "\uE00C";
    private static final int PHONE = 390;
    private static final int DESKTOP = 1280;

    @TempDir private static Path folder;
    @RegisterExtension private static final Clusters CLUSTERS = new Clusters();

    private static Cluster cluster;
    private WebDriver browser;
    private Member host;

    @BeforeAll
    static void startCluster() throws IOException {
        assumeTrue(
                Programs.find("chromedriver").isPresent() && Programs.find("chromium").isPresent(),
                "Chromium and its driver are not installed (Debian: chromium, chromium-driver)");
        cluster = CLUSTERS.in(folder.resolve("cluster")).start();
    }

    /// Opens the console of a replica: every member serves it, and passes on what is for others.
    @BeforeEach
    void open() throws IOException {
        cluster.awaitHealthy();
        Member leader = cluster.awaitPrimary();
        host = cluster.membersExcept(leader).getFirst();
        browser = WebDriver.start(Files.createTempDirectory(folder, "browser"));
        browser.use("light", DESKTOP, 900);
        browser.open(host.rest().uri("/console/"));
        Eventually.await(
                "the members are shown",
                PATIENCE,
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
    void aSwitchoverIsDoneWithTheKeyboardAlone() throws IOException {
        Member before = cluster.awaitPrimary();
        tabTo("Switchover…");
        browser.type(ENTER);
        Eventually.await(
                "the dialog asks", () -> dialogTitle().equals("Switchover from " + before.name()));
        browser.type(host.name());
        tabTo("Switch over");
        browser.type(ENTER);
        signIn("not-it");
        Eventually.await(
                "the password is called wrong",
                () -> text("dialog p.bad[role=alert]").contains("password is wrong"));
        signIn(Account.OPERATOR.password());
        awaitMessage("Successfully switched over to \"" + host.name() + "\"");

        assertThat(cluster.awaitPrimary().name()).isEqualTo(host.name());
        Eventually.await(
                "the console shows the new leader",
                PATIENCE,
                () -> {
                    assertThat(text("#summary"))
                            .as(text("#notices"))
                            .contains(host.name() + " is the leader · 3 of 3 members healthy");
                    return text(".leads .name").startsWith(host.name())
                            && text("#lease-left").endsWith(" s");
                });
        assertThat(focused()).as("where the keyboard is afterwards").isEqualTo("Switchover…");
        Eventually.await(
                "the lease is shown as it runs",
                () ->
                        browser.run("return document.querySelector('#lease').value > 0")
                                .equals("true"));
        Eventually.await("the journal is shown", () -> text("#journal").contains("lease"));
        String reason = before.name() + " handed over to " + host.name() + ", as requested.";
        Eventually.await("it says why", () -> text("#history li").contains(reason));
        assertThat(text("#history li .kind")).isEqualTo("Switchover");
        browser.run("document.querySelector('#history summary').click()");
        Eventually.await(
                "the journals of both tell it step by step",
                () -> {
                    String steps = text("#history li .steps");
                    return steps.contains("demoting self in favor of " + host.name())
                            && steps.contains("promoted self to leader");
                });
    }

    @Test
    @Tag("full")
    void whatIsPlannedIsShownAndCanBeCancelled() throws IOException {
        press("Restart " + host.name());
        browser.run(
                "document.querySelector('dialog [type=datetime-local]').value = '2099-01-01T12:00'");
        confirm("Restart");
        signIn(Account.OPERATOR.password());
        awaitMessage(host.name() + ": Restart scheduled");
        Eventually.await(
                "the plan is shown",
                PATIENCE,
                () -> text("#notices").contains("Restart of " + host.name() + " on "));
        press("Cancel it…");
        confirm("Cancel the restart");
        awaitMessage(host.name() + ": scheduled restart deleted");
        Eventually.await(
                "the plan is gone", PATIENCE, () -> !text("#notices").contains("Restart of "));
    }

    @Test
    @Tag("full")
    void membersAndConfigurationAreCommandedFromHere() throws IOException {
        Member leader = cluster.awaitPrimary();
        press("Pause…");
        confirm("Pause");
        signIn(Account.OPERATOR.password());
        awaitMessage("Paused.");
        awaitConfiguration(leader, text -> text.contains("\"pause\": true"));
        Eventually.await(
                "the pause is shown",
                () -> text("#summary").contains("paused: no automatic failover"));
        press("Resume…");
        confirm("Resume");
        awaitMessage("Resumed.");
        awaitConfiguration(leader, text -> !text.contains("\"pause\""));

        press("Edit configuration…");
        Eventually.await(
                "the configuration is there", () -> value("textarea").contains("\"loop_wait\": 1"));
        browser.run(
                "const t = document.querySelector('textarea'); t.value = t.value.replace('\"ttl\": 20', '\"ttl\": 21')");
        confirm("Show the change");
        Eventually.await(
                "the change is shown",
                () -> text("dialog .changes tbody").replaceAll("\\s+", " ").equals("ttl 20 21"));
        confirm("Apply");
        awaitMessage("The configuration was changed.");
        awaitConfiguration(leader, text -> text.contains("\"ttl\": 21"));

        Member other =
                cluster.members().stream()
                        .filter(m -> m != host && m != leader)
                        .findFirst()
                        .orElseThrow();
        press("Restart " + other.name());
        confirm("Restart");
        awaitMessage(other.name() + ": restarted successfully");
        cluster.awaitHealthy();
        press("Reinitialize " + other.name());
        confirm("Reinitialize");
        Eventually.await(
                "the name is asked for",
                () -> text("#dialog-error").startsWith("The name does not match"));
        browser.type(ESCAPE);
    }

    @Test
    @Tag("full")
    void aMissingMemberCanBeRemovedAndReturn() throws IOException {
        Member leader = cluster.awaitPrimary();
        awaitSummary("good", "3 of 3 members healthy");
        ProcessHandle agent = leader.agent().orElseThrow();
        Freezer.freeze(agent);
        try {
            awaitSummary("warn", "2 of 3 members healthy");
            Eventually.await(
                    "the lost member is shown",
                    PATIENCE,
                    () -> text(".member.missing").contains(leader.name()));
            press("Remove " + leader.name());
            confirm("Remove");
            signIn(Account.OPERATOR.password());
            awaitMessage(leader.name() + " was removed");
            // It is still a voter of the embedded DCS.
            awaitSummary("warn", "2 of 2 members healthy");
            assertThat(text("#notices")).contains("remove-store-server");
        } finally {
            Freezer.thaw(agent);
        }
        awaitSummary("good", "3 of 3 members healthy");
    }

    @Test
    @Tag("full")
    void aSwitchoverStaysOneWithoutTheFormerLeadersJournal() throws IOException {
        Member former = cluster.awaitPrimary();
        cluster.switchOver(former, host);
        cluster.awaitHealthy();
        former.stop();
        try {
            browser.open(host.rest().uri("/console/"));
            Eventually.await(
                    "the label",
                    PATIENCE,
                    () -> text("#history li").contains("handed over to " + host));
            assertThat(text("#history li .kind")).isEqualTo("Switchover");
        } finally {
            former.start();
        }
    }

    @Test
    @Tag("full")
    void aShutdownIsNoFailoverWithOrWithoutTheFormerLeadersJournal() throws IOException {
        Member former = cluster.awaitPrimary();
        former.stop();
        try {
            cluster.awaitPrimaryAmong(cluster.membersExcept(former));
            awaitChange(host, "Handover", former + " was shut down.");
        } finally {
            former.start();
        }
        cluster.awaitHealthy();
        awaitChange(host, "Handover", former + ": shutting down");
    }

    @Test
    @Tag("full")
    void aLeaderThatIsStoppedAndLeadsAgainHasNotFailedOver() throws IOException {
        Cluster single = CLUSTERS.in(folder.resolve("single")).members(1).start();
        Member member = single.awaitPrimary();
        stopAsIfAtOnce(member, "bootstrap_lead");
        member.start();
        awaitChange(single.awaitPrimary(), "Restart", member + " was shut down, and resumed");
    }

    @Test
    @Tag("full")
    void aShortTermIsNotExplainedByAnEarlierOne() throws IOException {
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
        awaitChange(host, "Handover", former + ": shutting down");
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
                PATIENCE,
                () -> {
                    assertThat(text("#history li")).contains(reason);
                    return true;
                });
        assertThat(text("#history li .kind")).isEqualTo(kind);
    }

    /// Neither the survivors' pages nor the lost host's own page stay green.
    @Test
    @Tag("full")
    void aHostThatStopsRespondingIsShownEverywhere() throws IOException {
        Member leader = cluster.awaitPrimary();
        awaitSummary("good", "3 of 3 members healthy");
        assertThat(text("#failover")).startsWith("A failover would promote ");
        assertThat(text("#age")).matches("Updated \\d+ s ago");
        ProcessHandle agent = leader.agent().orElseThrow();
        Freezer.freeze(agent);
        try {
            Eventually.await(
                    "the lost member is shown",
                    PATIENCE,
                    () -> text(".member.missing").contains(leader.name()));
            awaitSummary("warn", "2 of 3 members healthy");
            assertThat(text("#notices"))
                    .contains(leader.name() + ": is missing", "critical · start it");
            assertThat(text("#notices .consequence")).contains("DCS server");
            assertThat(text("#notices")).doesNotContain("remove-store-server");

        } finally {
            Freezer.thaw(agent);
        }
        awaitSummary("good", "3 of 3 members healthy");

        ProcessHandle own = host.agent().orElseThrow();
        Freezer.freeze(own);
        try {
            awaitSummary("bad", "This member is not responding");
            assertThat(text("#failover")).isEmpty();
        } finally {
            Freezer.thaw(own);
        }
        awaitSummary("good", "3 of 3 members healthy");
    }

    private void awaitSummary(String color, String part) {
        Eventually.await(
                "the header says " + part,
                PATIENCE,
                () -> text("#summary." + color).contains(part));
    }

    @Test
    @Tag("full")
    void itCanBeReadByEverybody() throws IOException {
        assertThat(focusOrder(12))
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
    void theManualsScreenshotShowsAHealthyCluster() throws Exception {
        try (Cluster sample =
                SampleCluster.start(CLUSTERS.in(folder.resolve("sample")).names("node"), false)) {
            browser.open(sample.standbys().getFirst().rest().uri("/console/"));
            awaitSummary("good", "3 of 3 members healthy");
            Eventually.await(
                    "the lease and the promise are shown",
                    PATIENCE,
                    () ->
                            text("#lease-left").endsWith(" s")
                                    && text("#failover").contains("lose no commits"));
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
    void itNeedsNothingFromElsewhere() throws IOException {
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
        int height = Integer.parseInt(browser.run("return document.documentElement.scrollHeight"));
        browser.use(scheme, width, height);
        browser.screenshot(Path.of("target", "console", scheme + "-" + width + ".png"));
        browser.use(scheme, width, 900);
        browser.run("document.querySelector('#switchover').click()");
        Eventually.await("the dialog asks", () -> dialogTitle().startsWith("Switchover from "));
        assertThat(browser.run(ConsoleScripts.PALE_TEXTS)).as("contrast: " + seen).isEqualTo("");
        browser.screenshot(Path.of("target", "console", scheme + "-" + width + "-dialog.png"));
        browser.type(ESCAPE);
        Eventually.await("the dialog is closed", () -> dialogTitle().isEmpty());
    }

    private List<String> focusOrder(int steps) throws IOException {
        List<String> order = new ArrayList<>();
        for (int i = 0; i < steps; i++) {
            browser.type(TAB);
            order.add(focused());
        }
        return order;
    }

    private void tabTo(String name) throws IOException {
        for (int i = 0; i < 40; i++) {
            if (focused().equals(name)) {
                return;
            }
            browser.type(TAB);
        }
        assertThat(focusOrder(40)).contains(name);
    }

    private void signIn(String password) throws IOException {
        Eventually.await(
                "it asks who we are",
                () ->
                        !value("dialog[open] input[type=password]").equals("null")
                                && value("dialog[open] input[type=password]").isEmpty());
        browser.type(Account.OPERATOR.user() + TAB + password + ENTER);
    }

    private void press(String name) throws IOException {
        browser.run(ConsoleScripts.button(name) + ".click()");
        Eventually.await("the dialog asks", () -> !dialogTitle().isEmpty());
    }

    private void confirm(String name) throws IOException {
        Eventually.await("it can be confirmed: " + name, () -> text("#dialog-go").equals(name));
        browser.run("document.querySelector('#dialog-go').click()");
    }

    /// What a member shows is what it saw last, so a change may take a moment.
    private static void awaitConfiguration(Member member, Predicate<String> expected) {
        Eventually.await(
                "the change arrived at " + member.name(),
                () -> expected.test(member.rest().read("/config")));
    }

    private void awaitMessage(String part) throws IOException {
        try {
            Eventually.await("it says " + part, PATIENCE, () -> text("#message").contains(part));
        } catch (AssertionError e) {
            String shown = text("#message") + "; in the dialog: " + text("dialog[open]");
            throw new AssertionError(e.getMessage() + "; it says " + shown, e);
        }
    }

    private String focused() throws IOException {
        return browser.run(ConsoleScripts.FOCUSED);
    }

    private String dialogTitle() throws IOException {
        return browser.run(
                "const d = document.querySelector('dialog[open] h2'); return d ? d.textContent : ''");
    }

    private String text(String selector) throws IOException {
        return browser.run(
                "const n = document.querySelector('"
                        + selector
                        + "'); return n ? n.innerText : null");
    }

    private String value(String selector) throws IOException {
        return browser.run(
                "const n = document.querySelector('" + selector + "'); return n ? n.value : null");
    }
}
