package io.tamada.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tamada.configuration.ConfigurationReader;
import io.tamada.configuration.LocalConfiguration;
import io.tamada.ha.dcs.DcsProviders;
import io.tamada.ha.dcs.ReadResult;
import io.tamada.testkit.internal.ShelfProvider;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;

/// An agent whose configuration changes while it runs, without a store and without data.
class ReloadTest {

    private static final String GUARDED = "  authentication: {username: u, password: p}\n";
    private static final String UNUSABLE = "  pre_promote: sh -c 'never closed\n";

    @TempDir private Path directory;

    @Test
    @DisabledIfSystemProperty(
            named = "user.name",
            matches = "root",
            disabledReason = "a node refuses to run as root")
    void aConfigurationCountsAsAWholeOrNotAtAll() throws Exception {
        Practice practice = new Practice(directory.resolve("node"));
        practice.yaml += "lease_guard: off\nwatchdog: {mode: off}\n";
        Files.writeString(practice.file, practice.yaml);
        ReadResult silence = new ReadResult.Unknown("no store");
        ShelfProvider.STOCK.put(
                practice.home.toString(), new ShownStore(silence, practice.time, Duration.ZERO));
        DcsProviders providers = DcsProviders.visibleTo(getClass().getClassLoader());
        ConfigurationReader reader = new ConfigurationReader(practice.file, Map.of(), providers);
        LocalConfiguration configuration = reader.read();
        URI command =
                URI.create(
                        "http://" + configuration.document().at("restapi", "listen") + "/sigterm");
        try (TamadaNode node = TamadaNode.fromConfig(practice.file).start()) {
            practice.edit("restapi:\n", "restapi:\n" + GUARDED);
            practice.edit("postgresql:\n  listen", "postgresql:\n" + UNUSABLE + "  listen");
            Files.writeString(practice.file, practice.yaml);
            assertThatThrownBy(node::reload).hasMessageContaining("postgresql.pre_promote");
            assertThat(answer(command)).isEqualTo(202);

            practice.edit(UNUSABLE, "");
            Files.writeString(practice.file, practice.yaml);
            node.reload();
            assertThat(answer(command)).isEqualTo(401);

            node.stop();
            assertThat(node.awaitTermination()).isZero();
        } finally {
            ShelfProvider.STOCK.remove(practice.home.toString());
        }
    }

    private static int answer(URI command) throws IOException, InterruptedException {
        try (HttpClient client = HttpClient.newHttpClient()) {
            HttpRequest request =
                    HttpRequest.newBuilder(command)
                            .POST(HttpRequest.BodyPublishers.noBody())
                            .build();
            return client.send(request, BodyHandlers.discarding()).statusCode();
        }
    }
}
