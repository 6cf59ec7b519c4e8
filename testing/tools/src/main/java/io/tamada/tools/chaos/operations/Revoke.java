package io.tamada.tools.chaos.operations;

import io.tamada.ha.policy.Rule;
import io.tamada.harness.Account;
import io.tamada.tools.chaos.Arena;
import io.tamada.tools.chaos.Operation;
import io.tamada.tools.chaos.Round;
import io.tamada.tools.chaos.checks.StaysProtected;
import io.tamada.tools.chaos.cluster.Machine;
import java.io.IOException;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/// Locks a user out through `pg_hba`. [StaysProtected] tries that login from then on.
@NullMarked
public final class Revoke implements Operation {

    @Override
    public String name() {
        return "revoke";
    }

    @Override
    public List<Rule> steps() {
        return List.of(Rule.CONFIGURE, Rule.PROMOTE);
    }

    private static String user(Round round) {
        return "contractor" + round.number();
    }

    @Override
    public void prepare(Round round) throws SQLException {
        Arena arena = round.arena();
        arena.primary()
                .member()
                .query(
                        "CREATE USER %s PASSWORD '%s'"
                                .formatted(user(round), Account.APPLICATION.password()));
        for (Machine machine : arena.machines()) {
            Arena.persist(
                    "the user can log in",
                    () -> arena.clients().connect(machine, user(round)).close());
        }
    }

    @Override
    public void run(Round round) throws IOException, InterruptedException {
        Arena arena = round.arena();
        String user = user(round);
        List<String> rules = new ArrayList<>(Arena.ACCESS);
        Stream.concat(arena.revoked().stream(), Stream.of(user))
                .forEach(each -> rules.addFirst("host all " + each + " all reject"));
        if (round.operator().run("edit-config", "-s", "postgresql.pg_hba=" + rules, "--force")) {
            arena.revoked().add(user);
            for (Machine machine : arena.machines()) {
                round.expect(
                        machine + " refuses " + user,
                        () -> StaysProtected.refuses(arena, machine, user));
            }
            // The members install it after the command has ended.
            Thread.sleep(Duration.ofSeconds(3));
        }
    }
}
