package io.tamada.tools.chaos.operations;

import io.tamada.ha.policy.Rule;
import io.tamada.harness.Member;
import io.tamada.harness.Shell;
import io.tamada.testkit.internal.Eventually;
import io.tamada.tools.chaos.Operation;
import io.tamada.tools.chaos.Operator;
import io.tamada.tools.chaos.Round;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/// Changes a parameter, often together with a mistake, and takes the change back.
@NullMarked
public final class ChangeAndUndo implements Operation {

    private static final List<String> CHANGES =
            List.of(
                    "random_page_cost=2",
                    "max_locks_per_transaction=80",
                    "shared_preload_libraries=misspelled",
                    "huge_pages=on",
                    "ssl_ca_file=/missing.crt");

    @Override
    public String name() {
        return "change and undo";
    }

    @Override
    public List<Rule> steps() {
        return List.of(Rule.CONFIGURE);
    }

    @Override
    public void run(Round round) throws IOException, InterruptedException {
        String change = CHANGES.get(round.random().nextInt(CHANGES.size()));
        String parameter = change.substring(0, change.indexOf('='));
        Operator operator = round.operator();
        boolean changed =
                operator.run("edit-config", "-p", "work_mem=5MB", "-p", change, "--force");
        Thread.sleep(round.random().nextInt(1000, 6000));
        Shell.Result stored = operator.command("show-config");
        if (changed && stored.code() == 0 && !stored.out().contains(parameter)) {
            round.violated("edit-config reported success, but the DCS lacks " + parameter);
        }
        if (!changed || !operator.run("edit-config", "--undo", "--force")) {
            round.awaitCalm();
            Eventually.await(
                    "the change is removed",
                    () ->
                            operator.run(
                                    "edit-config",
                                    "-p",
                                    "work_mem=null",
                                    "-p",
                                    parameter + "=null",
                                    "--force"));
        }
        for (Member member : round.arena().cluster().members()) {
            round.expect(
                    member + " has the previous work_mem",
                    () -> member.query("SHOW work_mem").equals("4MB"));
        }
    }
}
