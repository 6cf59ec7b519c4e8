package example;

import io.tamada.ha.HaAgent;
import io.tamada.ha.HaNode;
import io.tamada.ha.HaStatus;
import io.tamada.ha.dcs.DcsProvider;
import io.tamada.ha.dcs.DcsProviders;
import io.tamada.ha.dcs.DistributedConfigStore;
import io.tamada.ha.model.ClusterSettings;
import io.tamada.ha.model.ClusterView;
import io.tamada.ha.model.ConfigDocument;
import io.tamada.ha.model.LocalPostgres;
import io.tamada.ha.model.MemberName;
import io.tamada.ha.model.MemberSettings;
import io.tamada.ha.time.Deadline;
import io.tamada.ha.time.SystemTime;
import io.tamada.ha.time.TimeSource;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;

/// Runs two members on the HA engine alone, loses the leader's host, and writes to its successor.
///
/// `java example.EmbedEngine DIRECTORY POSTGRES_BIN PORT` stores all files under DIRECTORY. The
/// servers listen on PORT and PORT + 1, and the DCS on PORT + 2.
///
/// It passes no `watchdog` to the engine, so **nothing fences a primary whose process is frozen or
/// killed**.
public final class EmbedEngine {

    private static final String SCOPE = "engine";
    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    private static final TimeSource TIME = new SystemTime();
    private static final ConfigDocument DYNAMIC =
            ConfigDocument.of(Map.of("ttl", 10, "loop_wait", 1, "retry_timeout", 4, "synchronous_mode", true));

    private EmbedEngine() {}

    public static void main(String[] arguments) throws Exception {
        Path directory = Files.createDirectories(Path.of(arguments[0]).toAbsolutePath());
        Path programs = Path.of(arguments[1]);
        int port = Integer.parseInt(arguments[2]);
        String dcs = "127.0.0.1:" + (port + 2);
        PlainPostgres first = new PlainPostgres(programs, directory.resolve("one"), port);
        PlainPostgres second = new PlainPostgres(programs, directory.resolve("two"), port + 1);
        Map<MemberName, HaNode> running = new ConcurrentHashMap<>();

        // One DCS server stands for those that you would run on three hosts.
        try (DistributedConfigStore _ =
                        open(
                                "dcs",
                                Map.of(
                                        "self_addr",
                                        dcs,
                                        "data_dir",
                                        directory.resolve("dcs").toString()));
                HaAgent one = member("one", first, dcs, running);
                HaAgent two = member("two", second, dcs, running)) {
            one.start();
            await("one leads", () -> isPrimary(one));
            two.start();
            await("two is synchronous", () -> isSynchronous(two, "two"));
            first.sql("CREATE TABLE orders AS SELECT 1 AS id");

            running.remove(MemberName.of("one"));
            one.close();
            first.fence(Deadline.after(TIME, TIMEOUT));
            System.out.println("the host of one is lost");

            await("two leads", () -> isPrimary(two));
            second.sql("INSERT INTO orders VALUES (2)");
            System.out.println("rows on two: " + second.sql("SELECT count(*) FROM orders"));
            two.stop();
        } finally {
            first.fence(Deadline.after(TIME, TIMEOUT));
            second.fence(Deadline.after(TIME, TIMEOUT));
        }
    }

    private static HaAgent member(
            String name, PlainPostgres postgres, String dcs, Map<MemberName, HaNode> running) {
        // The first URL is for your PeerClient, and this one needs only the member's name.
        MemberSettings settings =
                MemberSettings.of(MemberName.of(name), "http://" + name, postgres.connUrl());
        HaAgent agent =
                HaAgent.builder()
                        .scope(SCOPE)
                        .member(settings)
                        .config(DYNAMIC)
                        .time(TIME)
                        .store(open(name, Map.of("partner_addrs", List.of(dcs))))
                        .postgres(postgres)
                        .peers(new LocalPeers(running))
                        .build();
        running.put(settings.name(), agent);
        return agent;
    }

    /// Opens the backend with the settings of its configuration section.
    private static DistributedConfigStore open(String member, Map<String, ?> section) {
        return DcsProviders.visibleTo(EmbedEngine.class.getClassLoader())
                .forSection("raft")
                .open(
                        new DcsProvider.Context(
                                ConfigDocument.of(section),
                                "/service",
                                SCOPE,
                                MemberName.of(member),
                                null,
                                ClusterSettings.of(DYNAMIC).timings(),
                                TIME));
    }

    private static boolean isPrimary(HaAgent agent) {
        HaStatus status = agent.status();
        return status.isLeaderAt(TIME.nanos())
                && status.postgres() instanceof LocalPostgres.Primary;
    }

    private static boolean isSynchronous(HaAgent agent, String name) {
        ClusterView view = agent.status().view();
        return view != null && view.sync().value().lists(MemberName.of(name));
    }

    private static void await(String what, BooleanSupplier condition) throws InterruptedException {
        Deadline deadline = Deadline.after(TIME, TIMEOUT);
        while (!condition.getAsBoolean()) {
            if (deadline.hasPassed()) {
                throw new IllegalStateException("timed out waiting until " + what);
            }
            Thread.sleep(200);
        }
        System.out.println(what);
    }
}
