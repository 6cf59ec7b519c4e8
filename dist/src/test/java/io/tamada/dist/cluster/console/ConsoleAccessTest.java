package io.tamada.dist.cluster.console;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.tamada.dist.Programs;
import io.tamada.dist.cluster.fixture.Backends;
import io.tamada.dist.cluster.fixture.Clusters;
import io.tamada.harness.Cluster;
import io.tamada.harness.Member;
import io.tamada.harness.Shell;
import io.tamada.harness.Software;
import io.tamada.testkit.Certificates;
import io.tamada.testkit.internal.Eventually;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/// The ways in which a browser reaches the console.
@Tag("integration")
@Tag("full")
class ConsoleAccessTest {

    @TempDir private static Path folder;
    @RegisterExtension private static final Clusters CLUSTERS = new Clusters();

    private static Cluster cluster;
    private WebDriver browser;
    private ConsolePage page;

    @BeforeAll
    static void startCluster() throws IOException {
        ConsolePage.assumeBrowser();
        cluster = CLUSTERS.in(folder.resolve("cluster")).start();
    }

    @BeforeEach
    void startBrowser() throws IOException {
        cluster.awaitHealthy();
        browser = WebDriver.start(Files.createTempDirectory(folder, "browser"));
        page = new ConsolePage(browser);
    }

    @AfterEach
    void close() {
        if (browser != null) {
            browser.close();
        }
    }

    @Test
    void the_console_works_over_https() throws Exception {
        try (Cluster secure = CLUSTERS.in(folder.resolve("secure")).members(2).build()) {
            Certificates authority = Certificates.authority(folder.resolve("pki"));
            for (Member member : secure.members()) {
                Certificates.Signed own = authority.sign(member.name(), member.host().address());
                member.edit(
                        "{restapi: {certfile: '%s', keyfile: '%s'}, ctl: {cacert: '%s'}}"
                                .formatted(own.certificate(), own.key(), authority.ca()));
            }
            secure.start();
            Member leader = secure.awaitPrimary();
            browser.open(leader.rest().uri("/console"));
            assertThat(browser.run("return location.protocol")).isEqualTo("https:");
            page.awaitSummary("good", leader + " is the leader");
            restart(secure.standbys().getFirst(), true);
        }
    }

    @Test
    void an_action_needs_the_browsers_client_certificate() throws Exception {
        assumeTrue(Programs.find("pk12util").isPresent(), "libnss3-tools is not installed");
        Certificates authority = Certificates.authority(folder.resolve("client-pki"));
        Certificates.Signed own = authority.sign("member", "127.0.0.1");
        String settings =
                """
                restapi: {certfile: '%1$s', keyfile: '%2$s', cafile: '%3$s', verify_client: optional}
                ctl: {certfile: '%1$s', keyfile: '%2$s', cacert: '%3$s'}
                """
                        .formatted(own.certificate(), own.key(), authority.ca());
        try (Cluster secure =
                CLUSTERS.in(folder.resolve("verifying")).members(2).settings(settings).start()) {
            URI console = secure.awaitPrimary().rest().uri("/console/");
            Member standby = secure.standbys().getFirst();
            browser.open(console);
            page.press("Restart " + standby);
            page.confirm("Restart");
            page.awaitText("#dialog-error", "client certificate required");

            browser.close();
            browser = WebDriver.start(homeWith(authority.signRsa("operator", "127.0.0.1")));
            page = new ConsolePage(browser);
            browser.open(console);
            restart(standby, true);
        }
    }

    /// Returns a home directory in which Chromium finds this certificate.
    private static Path homeWith(Certificates.Signed certificate) throws Exception {
        Path home = Files.createTempDirectory(folder, "browser");
        Path store = Files.createDirectories(home.resolve(".pki/nssdb"));
        String script =
                """
                openssl pkcs12 -export -in "$1" -passout pass: -out "$2/own.p12"
                certutil -N --empty-password -d "sql:$2"
                pk12util -i "$2/own.p12" -W '' -d "sql:$2"
                """;
        Shell.PLAIN.run("sh", "-ec", script, "sh", certificate.both(), store);
        return home;
    }

    @Test
    void the_console_controls_a_patroni_member() throws Exception {
        Software software = Programs.patroni();
        Path own = Files.createDirectory(folder.resolve("mixed"));
        try (Cluster mixed = Backends.on("etcd", CLUSTERS, own).members(2).build()) {
            Member tamada = mixed.members().getFirst();
            Member patroni = mixed.members().getLast();
            tamada.start();
            mixed.awaitPrimary();
            patroni.start(software);
            mixed.awaitHealthy();
            browser.open(tamada.rest().uri("/console/"));
            page.awaitSummary("good", "2 of 2 members healthy");
            restart(patroni, true);

            String started = patroni.startTime();
            page.reinitialize(patroni);
            page.awaitMessage(patroni + " was reinitialized");
            assertThat(patroni.startTime()).isNotEqualTo(started);

            for (Member next : List.of(patroni, tamada)) {
                mixed.awaitHealthy();
                page.press("Make leader " + next);
                page.confirm("Switch over");
                page.awaitMessage("Successfully switched over to \"" + next + "\"");
                page.awaitSummary("good", next + " is the leader · 2 of 2 members healthy");
            }
            page.awaitText("#history", tamada + " → " + patroni, patroni + " → " + tamada);
        }
    }

    @Test
    void with_authenticated_reads_the_console_shows_nothing_without_the_password()
            throws IOException {
        Member host = cluster.standbys().getFirst();
        authenticateReads(host, true);
        try {
            browser.open(host.rest().uri("/console/"));
            page.declineSignIn();
            page.awaitSummary("bad", "Sign in to see the cluster");
            assertThat(page.text("body")).doesNotContain(host.name());

            page.press("Sign in");
            page.signIn();
            page.awaitSummary("good", "3 of 3 members healthy");
            page.awaitText("#history", "No leader changes");
            restart(cluster.standbys().getLast(), false);
        } finally {
            authenticateReads(host, false);
        }
    }

    @Test
    @Tag("full")
    void a_member_that_does_not_admit_the_others_is_reported_as_not_checked() throws IOException {
        Member closed = cluster.standbys().getFirst();
        closed.edit("restapi: {allowlist: [192.0.2.1]}");
        closed.stop();
        closed.start();
        try {
            cluster.awaitHealthy();
            browser.open(cluster.awaitPrimary().rest().uri("/console/"));
            page.awaitSummary("good", "3 of 3 members healthy");
            page.press("Edit configuration…");
            page.signIn();
            page.edit("c.postgresql.parameters.work_mem = '5MB'");
            page.confirm("Show the change");
            page.awaitText("#dialog-body", closed + ": not checked");
            page.confirm("Apply");
            page.awaitMessage("The configuration was changed.");
        } finally {
            closed.edit("restapi: {allowlist: null}");
            closed.stop();
            closed.start();
        }
    }

    private static void authenticateReads(Member member, boolean on) throws IOException {
        member.edit("restapi: {authenticate_reads: %s}".formatted(on));
        member.rest().post("/reload", Map.of());
        Eventually.await("the reload", () -> member.rest().status("/live") == (on ? 401 : 200));
    }

    @Test
    void the_console_works_behind_a_proxy_with_a_path_prefix() throws IOException {
        Member host = cluster.standbys().getFirst();
        try (ReverseProxy proxy = new ReverseProxy(host.rest().uri("/"))) {
            browser.open(proxy.uri("/console"));
            page.awaitSummary("good", "3 of 3 members healthy");
            restart(cluster.standbys().getLast(), true);
            assertThat(browser.requests())
                    .allMatch(address -> address.startsWith(proxy.uri("/").toString()));

            host.stop();
            try {
                page.awaitSummary("bad", "This member is not responding");
            } finally {
                host.start();
            }
            page.awaitSummary("good", "3 of 3 members healthy");
        }
    }

    /// A command that needs a plan, the password, and another member.
    private void restart(Member member, boolean signIn) throws IOException {
        page.press("Restart " + member);
        page.confirm("Restart");
        if (signIn) {
            page.signIn();
        }
        page.awaitMessage("restarted successfully");
    }
}
