package io.tamada.ctl.command;

import io.tamada.client.Operation;
import io.tamada.client.Outcome;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(
        name = "resume",
        description = "Disables maintenance mode and resumes automatic failover.",
        footer = {"  tamadactl resume batman --wait"})
final class ResumeCommand extends GroupCommand {

    @Option(names = "--wait", description = "Wait until all members have applied the change.")
    private boolean wait;

    @Option(names = "--force", description = "Do not ask for confirmation if no leader responds.")
    private boolean force;

    @Override
    protected Outcome execute() {
        Operation<?> resume = ctl.openGroup(cluster, group).prepare().resume(this::confirm);
        boolean _ = isAlreadyDone(resume);
        return report(wait ? failIfDcsLost(resume.run()) : resume.start());
    }

    /// Scripts written for `patronictl` expect no question.
    private void confirm() {
        ctl.confirm(force || ctl.asPatronictl(), "resume", "Resume, and risk two primaries?");
    }
}
