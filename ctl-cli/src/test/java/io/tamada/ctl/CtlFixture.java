package io.tamada.ctl;

import io.tamada.client.ClientBuilder;
import io.tamada.client.ClusterClient;
import io.tamada.client.ProgressListener;
import io.tamada.dcs.Json;
import io.tamada.dcs.KeyValueStore;
import io.tamada.ha.dcs.Precondition;
import io.tamada.ha.dcs.WriteResult;
import io.tamada.ha.time.Deadline;
import io.tamada.testkit.internal.InMemoryStore;
import io.tamada.testkit.internal.ManualTime;
import io.tamada.testkit.internal.StoreNetwork;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.Semaphore;
import org.jspecify.annotations.Nullable;

/// The test environment of `tamadactl`: an in-memory DCS, members with scripted responses, a
/// console with scripted answers, and a clock that advances when the tool waits.
public final class CtlFixture implements AutoCloseable {

    static final Instant NOW = Instant.parse("2026-11-23T18:00:00Z");

    final ManualTime time = new ManualTime();
    public final FakeMembers members = new FakeMembers();
    final Map<String, String> environment = new HashMap<>();
    final Path home;
    private final String id = UUID.randomUUID().toString();
    private final MemoryProvider.Shelf shelf;
    private final Map<String, FakeMembers> reporting = new HashMap<>();
    private boolean terminal;
    private boolean asPatronictl;
    private ScriptedConsole console = new ScriptedConsole(false);
    private int pausesLeft = 50;
    private Runnable whileWaiting = () -> {};

    public CtlFixture(Path home) {
        this(home, StoreNetwork.PERFECT);
    }

    CtlFixture(Path home, StoreNetwork network) {
        this.home = home;
        time.setWall(NOW);
        shelf = MemoryProvider.shelf(id, time, time.jumping(), network);
        environment.put("PATRONI_MEMORY_ID", id);
        environment.put("PATRONI_SCOPE", "batman");
    }

    /// The folder of the file that configures the tool.
    CtlFixture config(String yaml) {
        Path file = home.resolve("ctl.yaml");
        try {
            Files.writeString(file, yaml);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        environment.put("PATRONICTL_CONFIG_FILE", file.toString());
        return this;
    }

    InMemoryStore store(String path) {
        return shelf.store(path);
    }

    /// Writes a key of the cluster `batman`; `API` in the value stands for the members' address.
    public CtlFixture key(String key, String value) {
        return keyAt("/service/batman", key, value);
    }

    CtlFixture keyAt(String path, String key, String value) {
        try {
            WriteResult written =
                    store(path)
                            .connect(shelf.waiter(), StoreNetwork.PERFECT)
                            .put(
                                    key,
                                    value.replace("API", members.url()),
                                    Precondition.whatever(),
                                    null,
                                    Deadline.after(shelf.time(), Duration.ofSeconds(1)));
            if (!written.isApplied()) {
                throw new IllegalStateException(written.toString());
            }
            return this;
        } catch (InterruptedException e) {
            throw new IllegalStateException(e);
        }
    }

    /// Deletes a key of the cluster `batman`.
    void delete(String key) {
        try {
            WriteResult _ =
                    store("/service/batman")
                            .connect(shelf.waiter(), StoreNetwork.PERFECT)
                            .remove(
                                    key,
                                    Precondition.whatever(),
                                    Deadline.after(shelf.time(), Duration.ofSeconds(1)));
        } catch (InterruptedException e) {
            throw new IllegalStateException(e);
        }
    }

    /// The value of a key of the cluster `batman`; empty when it is not there.
    String valueOf(String key) {
        return store("/service/batman").entries().stream()
                .filter(e -> e.key().equals(key))
                .map(KeyValueStore.Entry::value)
                .findFirst()
                .orElse("");
    }

    /// A leader `pg0` and a replica `pg1` that streams.
    public CtlFixture pair() {
        key("initialize", "7711428675501749787");
        key(
                "config",
                "{\"ttl\":30,\"loop_wait\":10,\"retry_timeout\":10,\"postgresql\":{\"parameters\":{\"max_connections\":100}}}");
        key("leader", "pg0");
        key("status", "{\"optime\":50331744}");
        key(
                "members/pg0",
                "{\"conn_url\":\"postgres://127.0.0.1:15430/postgres\",\"api_url\":\"API\",\"state\":\"running\","
                        + "\"role\":\"primary\",\"version\":\"4.1.4\",\"xlog_location\":50331744,\"timeline\":1}");
        return key(
                "members/pg1",
                "{\"conn_url\":\"postgres://127.0.0.1:15431/postgres\",\"api_url\":\"API\",\"state\":\"running\","
                        + "\"role\":\"replica\",\"version\":\"4.1.4\",\"xlog_location\":50331744,"
                        + "\"replay_lsn\":50331744,\"receive_lsn\":50331744,\"replication_state\":\"streaming\",\"timeline\":1}");
    }

    /// Gives each member an API of its own, at which it reports what its key says now.
    CtlFixture reporting() {
        for (KeyValueStore.Entry entry : store("/service/batman").entries()) {
            if (entry.key().startsWith("members/") && entry.value().contains(members.url())) {
                Map<String, @Nullable Object> status =
                        new HashMap<>(Json.parseObject(entry.value()));
                Object position = status.getOrDefault("xlog_location", status.get("receive_lsn"));
                if (position != null) {
                    status.put(
                            "xlog",
                            Map.of(
                                    "primary".equals(status.get("role"))
                                            ? "location"
                                            : "received_location",
                                    position));
                }
                status.put("server_version", 150_018);
                status.put("tamada", Map.of("version", "1.0"));
                FakeMembers api = api(entry.key().substring("members/".length()));
                api.answer("GET /health", 200, Json.compact(status))
                        .answer("GET /patroni", 200, Json.compact(status));
                key(entry.key(), entry.value().replace(members.url(), api.url()));
            }
        }
        return this;
    }

    /// The API that [#reporting()] gives a member.
    FakeMembers api(String member) {
        return reporting.computeIfAbsent(member, _ -> new FakeMembers());
    }

    /// Has a member report that it has applied the configuration that is stored now.
    ///
    /// @param pending its `pending_restart_reason`
    /// @param more further fields of `GET /live`, each followed by a comma
    CtlFixture applied(FakeMembers api, String pending, String more) {
        String revision =
                store("/service/batman").entries().stream()
                        .filter(e -> e.key().equals("config"))
                        .map(e -> e.revision().value())
                        .findFirst()
                        .orElse("");
        api.answer(
                "GET /live",
                200,
                "{%s\"state\":\"running\",\"config\":{\"revision\":\"%s\",\"applied\":true,\"pending_restart_reason\":%s}}"
                        .formatted(more, revision, pending));
        return this;
    }

    /// Called each time the tool waits; at most so many times, then the operator leaves.
    CtlFixture whileWaiting(int times, Runnable action) {
        pausesLeft = times;
        whileWaiting = action;
        return this;
    }

    /// @param code the exit code
    public record CommandRun(int code, String out, String err) {}

    /// A typed client for the same cluster.
    ClusterClient client() {
        return client(ProgressListener.NONE);
    }

    ClusterClient client(ProgressListener progress) {
        return builder().progress(progress).open();
    }

    ClientBuilder builder() {
        return ClusterClient.fromConfig(
                        Map.of("scope", "batman", MemoryProvider.SECTION, Map.of("id", id)))
                .time(time, this::pause);
    }

    /// Runs the tool with these arguments.
    public CommandRun run(String arguments, String... answers) {
        return run(List.of(arguments.split(" ")), answers);
    }

    CommandRun run(List<String> arguments, String... answers) {
        console = new ScriptedConsole(terminal);
        console.answers(Arrays.asList(answers));
        int code = CtlMain.run(host(), new ArrayList<>(arguments).toArray(String[]::new));
        return new CommandRun(code, stable(console.out()), stable(console.err()));
    }

    HostEnvironment host() {
        return new HostEnvironment(
                console,
                environment,
                home,
                time,
                ZoneOffset.UTC,
                this::pause,
                CtlFixture.class.getClassLoader(),
                home.resolve("etc/node.yml"),
                asPatronictl);
    }

    /// From now on the tool is started by Patroni's name.
    CtlFixture asPatronictl() {
        asPatronictl = true;
        return this;
    }

    /// From now on somebody looks at the output.
    CtlFixture onTerminal() {
        terminal = true;
        return this;
    }

    private boolean pause(Duration length, Semaphore woken) {
        time.advance(length);
        whileWaiting.run();
        return pausesLeft-- > 0;
    }

    /// Without what differs from run to run.
    private String stable(String text) {
        return text.replace(members.url(), "API").replace(home.toString(), "HOME");
    }

    @Override
    public void close() {
        members.close();
        reporting.values().forEach(FakeMembers::close);
        MemoryProvider.remove(id);
    }
}
