package io.tamada.harness;

import io.tamada.testkit.internal.Eventually;
import java.io.IOException;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// The members of one cluster, made by a [ClusterBuilder]. Closing it stops them all.
///
/// The `await` methods throw [AssertionError] after [#TIMEOUT].
public final class Cluster implements AutoCloseable {

    public static final String SCOPE = "demo";

    /// Members are named with this and a number, unless [ClusterBuilder#names] changes it.
    public static final String NAME_PREFIX = "pg";

    public static final Duration TIMEOUT = Duration.ofMinutes(2);

    private final List<Member> members;
    private final Dcs dcs;
    private final Software software;

    Cluster(List<Member> members, Dcs dcs, Software software) {
        this.members = List.copyOf(members);
        this.dcs = dcs;
        this.software = software;
    }

    /// Starts all members and returns at once.
    public void start() throws IOException {
        dcs.start();
        for (Member member : members) {
            member.start();
        }
    }

    // ---- members and their roles

    public List<Member> members() {
        return members;
    }

    public Member member(String name) {
        return members.stream().filter(m -> m.name().equals(name)).findFirst().orElseThrow();
    }

    public List<Member> membersExcept(Member excluded) {
        return members.stream().filter(member -> !member.equals(excluded)).toList();
    }

    /// The member that answers `/primary` with 200.
    public Optional<Member> primary() {
        return members.stream().filter(Member::isPrimary).findFirst();
    }

    public Member awaitPrimary() {
        return awaitPrimaryAmong(members);
    }

    public Member awaitPrimaryAmong(List<Member> candidates) {
        return Eventually.value(
                "one of " + candidates + " is the primary",
                TIMEOUT,
                () -> candidates.stream().filter(Member::isPrimary).findFirst().orElse(null));
    }

    /// Waits for a primary and returns all other members.
    public List<Member> standbys() {
        return membersExcept(awaitPrimary());
    }

    /// The members in the primary's `GET /cluster`.
    ///
    /// @throws IOException when there is no primary, or it does not answer
    public List<JsonTree> view() throws IOException {
        Member primary = primary().orElseThrow(() -> new IOException("there is no primary"));
        return primary.rest().json("/cluster").at("members").items();
    }

    /// Waits until one member leads and all others stream its timeline. One that has just joined
    /// streams the rest of the previous timeline first.
    public void awaitHealthy() {
        Eventually.await("one member leads and all others stream", TIMEOUT, this::isHealthy);
    }

    /// Restarts a member with other software, and waits until the cluster is healthy.
    public void replace(Member member, Software with) throws IOException {
        member.stop();
        member.start(with);
        awaitHealthy();
    }

    /// Whether the primary's `GET /cluster` shows all other members streaming its timeline.
    public boolean isHealthy() {
        try {
            List<JsonTree> view = view();
            return view.size() == members.size()
                    && view.stream().allMatch(member -> isHealthy(member))
                    && view.stream().map(m -> m.at("timeline").text()).distinct().count() == 1;
        } catch (IOException e) {
            return false;
        }
    }

    private static boolean isHealthy(JsonTree member) {
        return member.at("state")
                .text()
                .equals(member.at("role").text().equals("leader") ? "running" : "streaming");
    }

    /// The streaming standbys that the DCS lists as synchronous or as part of the quorum; none
    /// while there is no primary.
    public List<Member> synchronousStandbys() {
        return streamingAs(List.of("sync_standby", "quorum_standby"));
    }

    /// The other streaming standbys.
    public List<Member> asynchronousStandbys() {
        return streamingAs(List.of("replica"));
    }

    private List<Member> streamingAs(List<String> roles) {
        try {
            return view().stream()
                    .filter(entry -> roles.contains(entry.at("role").text()) && isHealthy(entry))
                    .map(entry -> member(entry.at("name").text()))
                    .toList();
        } catch (IOException e) {
            return List.of();
        }
    }

    /// From then on the primary can fail without loss.
    public void awaitSynchronousStandby() {
        Eventually.await(
                "a standby is synchronous", TIMEOUT, () -> !synchronousStandbys().isEmpty());
    }

    /// How many members stream according to the primary's server, which is more current than the
    /// DCS; 0 while there is no primary.
    public int streaming() {
        String sql =
                members.stream()
                        .map(member -> "'" + member.name() + "'")
                        .collect(
                                Collectors.joining(
                                        ", ",
                                        "SELECT count(*) FROM pg_stat_replication"
                                                + " WHERE state = 'streaming' AND application_name IN (",
                                        ")"));
        Optional<Member> primary = primary();
        try {
            return primary.isEmpty() ? 0 : Integer.parseInt(primary.get().query(sql));
        } catch (SQLException e) {
            return 0;
        }
    }

    /// When each member's PostgreSQL was started.
    public List<String> startTimes() throws SQLException {
        List<String> times = new ArrayList<>();
        for (Member member : members) {
            times.add(member.startTime());
        }
        return times;
    }

    // ---- operator actions

    /// Returns when the candidate is the primary.
    public void switchOver(Member leader, Member candidate) throws IOException {
        RestApi.successful(postSwitchover(leader, candidate));
        awaitPrimaryAmong(List.of(candidate));
    }

    /// Requests a switchover in the background and ignores the response, which may never arrive.
    public static void askForSwitchover(Member leader, Member candidate) {
        Thread.ofVirtual()
                .start(() -> {
                    try {
                        var _ = postSwitchover(leader, candidate);
                    } catch (IOException e) {
                        // The caller checks what becomes of the members.
                    }
                });
    }

    private static HttpResponse<String> postSwitchover(Member leader, Member candidate)
            throws IOException {
        return leader.rest()
                .post(
                        "/switchover",
                        Map.of("leader", leader.name(), "candidate", candidate.name()));
    }

    /// Changes the dynamic configuration.
    public void configure(Map<String, Object> changes) throws IOException {
        awaitPrimary().rest().configure(changes);
    }

    /// Runs the operator's command with the first member's configuration.
    ///
    /// @param input what the operator types
    public Shell.Result control(String input, String... arguments)
            throws IOException, InterruptedException {
        return software.control(members.getFirst(), input, arguments);
    }

    /// The output of an operator's command that must succeed.
    public String ctl(String... arguments) throws IOException, InterruptedException {
        return control("", arguments).output();
    }

    /// How many servers of the embedded DCS the operator sees running.
    public long storeServers() throws IOException, InterruptedException {
        return control("", "store-servers")
                .out()
                .lines()
                .filter(line -> line.contains("| running"))
                .count();
    }

    /// The ends of all members' logs, for a failure message.
    public String logs() {
        return members.stream().map(Member::logTail).collect(Collectors.joining("\n"));
    }

    @Override
    public void close() {
        members.forEach(Member::terminate);
        members.forEach(Member::finish);
        dcs.stop();
    }

    /// Ends all processes at once, for a cluster whose files are about to be deleted. In [#close],
    /// members that have lost the majority of the embedded DCS wait for `retry_timeout`.
    public void discard() {
        members.forEach(Member::discard);
        dcs.stop();
    }

    /// Stops a cluster with the embedded DCS that another JVM left running.
    public static void stopAt(Path folder) throws IOException {
        List<Path> members;
        try (Stream<Path> entries = Files.list(folder)) {
            members = entries.filter(Files::isDirectory).toList();
        }
        List<Daemon> agents = members.stream().map(m -> Daemon.attach(m, Member.AGENT)).toList();
        agents.forEach(Daemon::terminate);
        for (Daemon agent : agents) {
            boolean _ = agent.awaitExit(Member.STOP_TIMEOUT);
            agent.kill();
        }
        members.forEach(member -> new ServerProcesses(member.resolve(Member.DATA)).kill());
        Daemon.attach(folder, EmbeddedDcs.VOTER).kill();
    }
}
