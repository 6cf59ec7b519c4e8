package io.tamada.dist.cluster.console;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.tamada.dcs.Json;
import io.tamada.dist.Programs;
import io.tamada.harness.Account;
import io.tamada.harness.Member;
import io.tamada.testkit.internal.Eventually;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/// What an operator does and sees in the browser's current tab.
record ConsolePage(WebDriver browser) {

    static final Duration TIMEOUT = Duration.ofSeconds(60);
    static final String TAB = "\uE004";
    static final String ENTER = "\uE007";
    static final String ESCAPE = "\uE00C";

    static void assumeBrowser() {
        assumeTrue(
                Programs.find("chromedriver").isPresent() && Programs.find("chromium").isPresent(),
                "Chromium and its driver are not installed (Debian: chromium, chromium-driver)");
    }

    /// Waits until the first element with this selector shows all the parts.
    void awaitText(String selector, String... parts) {
        Eventually.await(
                selector,
                TIMEOUT,
                () -> {
                    assertThat(text(selector))
                            .as("the page shows: " + text("dialog[open], body"))
                            .contains(parts);
                    return true;
                });
    }

    /// Changes the text in the editor.
    ///
    /// @param statement JavaScript that changes the configuration `c`
    void edit(String statement) throws IOException {
        awaitText("#dialog-go:enabled", "Show the change");
        browser.run(
                "const t = document.querySelector('textarea'), c = JSON.parse(t.value); %s; t.value = JSON.stringify(c, null, 2)"
                        .formatted(statement));
    }

    void schedule(String localTime) throws IOException {
        awaitText("#dialog-body", "Scheduled time");
        browser.run(
                "const t = document.querySelector('dialog [type=datetime-local]'); t.value = %s; t.dispatchEvent(new Event('change', {bubbles: true}))"
                        .formatted(Json.compact(localTime)));
        awaitPlan();
    }

    void choose(String candidate) throws IOException {
        browser.run(
                "const s = document.querySelector('dialog select'); s.value = %s; s.dispatchEvent(new Event('change', {bubbles: true}))"
                        .formatted(Json.compact(candidate)));
        awaitPlan();
    }

    /// Confirms the reinitialization of a member.
    void reinitialize(Member member) throws IOException {
        press("Reinitialize " + member);
        awaitText("#dialog-body", "to confirm");
        browser.run("document.querySelector('dialog [type=text]').value = '%s'".formatted(member));
        confirm("Reinitialize");
    }

    /// Waits until the dialog shows the plan for what is chosen in it.
    private void awaitPlan() {
        Eventually.await("the plan", TIMEOUT, () -> text("dialog [aria-busy=true]").equals("null"));
    }

    /// Waits until the page has asked for the cluster's state twice more, and so has redrawn it.
    void awaitRefresh() throws IOException {
        browser.run("performance.clearResourceTimings()");
        Eventually.await(
                "a refresh",
                TIMEOUT,
                () ->
                        browser.run(
                                        "return performance.getEntriesByType('resource').filter(r => r.name.endsWith('/verdict')).length >= 2")
                                .equals("true"));
    }

    void awaitSummary(String color, String part) {
        Eventually.await(
                "the header says " + part, TIMEOUT, () -> text("#summary." + color).contains(part));
    }

    List<String> focusOrder(int steps) throws IOException {
        List<String> order = new ArrayList<>();
        for (int i = 0; i < steps; i++) {
            browser.type(TAB);
            order.add(focused());
        }
        return order;
    }

    void tabTo(String name) throws IOException {
        awaitPlan();
        for (int i = 0; i < 40; i++) {
            if (focused().equals(name)) {
                return;
            }
            browser.type(TAB);
        }
        assertThat(focusOrder(40)).contains(name);
    }

    void declineSignIn() throws IOException {
        awaitText("#sign-in-title", "Authentication required");
        browser.run("document.querySelector('#sign-in-title ~ .buttons button').click()");
    }

    void signIn() throws IOException {
        signIn(Account.OPERATOR.password());
    }

    void signIn(String password) throws IOException {
        Eventually.await(
                "it asks who we are",
                TIMEOUT,
                () ->
                        !value("dialog[open] input[type=password]").equals("null")
                                && value("dialog[open] input[type=password]").isEmpty());
        boolean again = !value("dialog[open] input[autocomplete=username]").isEmpty();
        browser.type((again ? "" : Account.OPERATOR.user() + TAB) + password + ENTER);
    }

    void press(String name) throws IOException {
        Eventually.await(
                "the button " + name,
                TIMEOUT,
                () ->
                        browser.run("return Boolean(" + ConsoleScripts.button(name) + ")")
                                .equals("true"));
        browser.run("const b = " + ConsoleScripts.button(name) + "; b.focus(); b.click()");
    }

    void confirm(String name) throws IOException {
        awaitText("#dialog-go:enabled", name);
        browser.run("document.querySelector('#dialog-go').click()");
    }

    void awaitMessage(String part) throws IOException {
        try {
            Eventually.await("it says " + part, TIMEOUT, () -> text("#results").contains(part));
        } catch (AssertionError e) {
            String shown = text("#results") + "; in the dialog: " + text("dialog[open]");
            throw new AssertionError(e.getMessage() + "; it says " + shown, e);
        }
    }

    String focused() throws IOException {
        return browser.run(ConsoleScripts.FOCUSED);
    }

    String dialogTitle() throws IOException {
        return browser.run(
                "const d = document.querySelector('dialog[open] h2'); return d ? d.textContent : ''");
    }

    String text(String selector) throws IOException {
        return browser.run(
                "const n = document.querySelector('"
                        + selector
                        + "'); return n ? n.innerText : null");
    }

    String value(String selector) throws IOException {
        return browser.run(
                "const n = document.querySelector('" + selector + "'); return n ? n.value : null");
    }
}
