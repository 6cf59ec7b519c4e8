package io.tamada.tools.chaos.checks;

import io.tamada.ctl.chaos.ChaosWriter;
import io.tamada.harness.Member;
import io.tamada.testkit.internal.Eventually;
import io.tamada.tools.chaos.Arena;
import io.tamada.tools.chaos.Check;
import io.tamada.tools.chaos.Round;
import java.sql.Connection;
import java.util.Set;
import org.jspecify.annotations.NullMarked;

/// Every member has the primary's rows and no others, and `amcheck` finds no corruption.
@NullMarked
public final class SameData implements Check {

    private static final String AMCHECK =
            "SELECT count(bt_index_check(c.oid, true)::text) FROM pg_class c JOIN pg_am a ON a.oid = c.relam WHERE amname = 'btree' AND relkind = 'i' AND relpersistence = 'p'";

    @Override
    public void after(Round round) {
        Arena arena = round.arena();
        Set<Long> earlier = arena.rows();
        for (Member member : arena.cluster().members()) {
            // The clients go on writing, so a member must lie between two states of the primary.
            Eventually.await(
                    member + " has the same rows",
                    () -> {
                        try (Connection connection = member.connect("postgres")) {
                            Set<Long> own = ChaosWriter.stored(connection);
                            return own.containsAll(earlier) && arena.rows().containsAll(own);
                        }
                    });
            Arena.persist("amcheck passes on " + member, () -> member.query(AMCHECK));
        }
    }
}
