package io.tamada.tools.chaos.operations;

import io.tamada.ha.policy.Rule;
import io.tamada.tools.Signals;
import io.tamada.tools.chaos.Arena;
import io.tamada.tools.chaos.Operation;
import io.tamada.tools.chaos.Round;
import io.tamada.tools.chaos.cluster.Machine;
import java.io.IOException;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/// An everyday event that needs no command.
@NullMarked
public record Incident(String name, List<Rule> steps, Course course) implements Operation {

    interface Course {
        void run(Round round) throws IOException, InterruptedException;
    }

    public static final Incident SERVER_CRASH =
            new Incident(
                    "server crash",
                    List.of(Rule.START_CRASHED_PRIMARY, Rule.START_STANDBY),
                    round -> anyMember(round).member().killPostmaster());
    public static final Incident AGENT_RESTART =
            new Incident(
                    "agent restart",
                    List.of(Rule.WIN_RACE, Rule.PROMOTE, Rule.START_STANDBY),
                    round -> anyMember(round).stopAgent().close());
    public static final Incident AGENT_CRASH =
            new Incident("agent crash", List.of(Rule.CONFIGURE), Incident::crashAgent);
    public static final Incident DCS_OUTAGE =
            new Incident(
                    "DCS outage",
                    List.of(Rule.LEADS_BY_CONSENT, Rule.RETAKE_LEASE),
                    Incident::interruptDcs);
    public static final Incident BULK_LOAD = new Incident("bulk load", List.of(), Incident::load);

    /// Longer than `ttl`, so that all keys expire.
    private static final Duration OUTAGE = Duration.ofSeconds(8);

    /// For the steps that follow the event itself.
    private static final Duration AFTERMATH = Duration.ofSeconds(4);

    @Override
    public void run(Round round) throws IOException, InterruptedException {
        course.run(round);
        Thread.sleep(AFTERMATH);
    }

    private static Machine anyMember(Round round) {
        return round.random().nextBoolean() ? round.arena().lastPrimary() : round.standby();
    }

    private static void crashAgent(Round round) throws IOException, InterruptedException {
        Machine.Hold down = anyMember(round).killAgent();
        Thread.sleep(Duration.ofSeconds(1));
        down.close();
    }

    private static void interruptDcs(Round round) throws IOException, InterruptedException {
        Arena arena = round.arena();
        if (arena.setup().etcd()) {
            List<ProcessHandle> etcd = arena.etcd().process().stream().toList();
            Signals.send("STOP", etcd);
            Thread.sleep(OUTAGE);
            Signals.send("CONT", etcd);
        } else {
            blockRaft(arena, true);
            Thread.sleep(OUTAGE);
            blockRaft(arena, false);
        }
    }

    private static void blockRaft(Arena arena, boolean blocked)
            throws IOException, InterruptedException {
        for (Machine to : arena.machines()) {
            String address = String.valueOf(to.member().settings().at("raft", "self_addr"));
            for (Machine from : arena.machines()) {
                if (!from.equals(to)) {
                    arena.lab()
                            .network()
                            .block(
                                    from.index(),
                                    to.index(),
                                    address.substring(address.lastIndexOf(':') + 1),
                                    blocked);
                }
            }
        }
    }

    /// Writes 16 MB of WAL in a transaction that is rolled back.
    private static void load(Round round) {
        try {
            String _ =
                    round.arena()
                            .lastPrimary()
                            .member()
                            .query(
                                    "BEGIN; CREATE TABLE bulk AS SELECT repeat('x', 1000) FROM generate_series(1, 16000); ROLLBACK");
        } catch (SQLException e) {
            round.say("the bulk load ends with its host: " + e.getSQLState());
        }
    }
}
