package io.tamada.ctl.command;

import io.tamada.client.ClientException;
import io.tamada.client.ClusterClient;
import io.tamada.client.ClusterSnapshot;
import io.tamada.client.Outcome;
import io.tamada.ctl.CtlError;
import io.tamada.ctl.output.LiveScreen;
import io.tamada.ctl.terminal.Colors;
import io.tamada.ha.dcs.Subscription;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Semaphore;
import picocli.CommandLine.Command;

@Command(
        name = "watch",
        description = {
            "Monitors a cluster continuously: members, replication lag, running tasks and recent changes.",
            "Updates as soon as the DCS changes. Press Ctrl-C to exit. Without a terminal, prints one line for each change."
        },
        footer = {"  tamadactl watch batman", "  tamadactl watch batman >> changes.log"})
final class WatchCommand extends GroupCommand {

    /// The interval for polling the members, even if the DCS has not changed.
    private static final Duration PERIOD = Duration.ofSeconds(1);

    private static final String HOME = "\033[H";
    private static final String REST_OF_LINE = "\033[K";
    private static final String REST_OF_SCREEN = "\033[J";
    private static final String CLEAR = "\033[2J";

    @Override
    protected Outcome execute() {
        ClusterClient target = ctl.observe(cluster, group);
        boolean terminal = console().isTerminal();
        LiveScreen screen = new LiveScreen(ctl.host().zone());
        Semaphore changed = new Semaphore(0);
        if (terminal) {
            console().print(CLEAR);
        }
        try (Subscription _ = target.onChange(changed::release)) {
            do {
                changed.drainPermits();
                show(target, screen, terminal);
            } while (ctl.host().sleeper().sleep(PERIOD, changed));
        }
        return Outcome.DONE;
    }

    private void show(ClusterClient target, LiveScreen screen, boolean terminal) {
        List<String> changeLines;
        try {
            ClusterSnapshot view = target.snapshot();
            changeLines =
                    screen.addSample(
                            ctl.host().time().wall(), view, target.reports(view.members()));
        } catch (ClientException e) {
            changeLines = screen.recordOutage(ctl.host().time().wall(), CtlError.text(e));
        }
        if (terminal) {
            String text =
                    screen.text(target, Colors.of(ctl.host()), ctl.width())
                            .replace("\n", REST_OF_LINE + "\n");
            console().print(HOME + text + REST_OF_SCREEN);
        } else {
            changeLines.forEach(console()::line);
        }
    }
}
