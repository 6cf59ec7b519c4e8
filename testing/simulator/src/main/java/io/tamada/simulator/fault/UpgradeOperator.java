package io.tamada.simulator.fault;

import io.tamada.dcs.codec.ClusterCodec;
import io.tamada.ha.model.ClusterView;
import io.tamada.ha.model.MemberName;
import io.tamada.ha.upgrade.DataOffer;
import io.tamada.ha.upgrade.UpgradeCodec;
import io.tamada.ha.upgrade.UpgradeCommands;
import io.tamada.ha.upgrade.UpgradeRecord;
import io.tamada.ha.upgrade.UpgradeRecord.Plan;
import io.tamada.ha.upgrade.UpgradeRecord.Programs;
import io.tamada.ha.upgrade.UpgradeRecord.Role;
import io.tamada.simulator.invariant.Judgement;
import io.tamada.simulator.world.AgentProcess;
import io.tamada.simulator.world.Machine;
import io.tamada.simulator.world.World;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;

/// An operator who runs `tamadactl upgrade`, with the production logic of its commands.
public record UpgradeOperator(World world, Judgement judgement, Operators operators) {

    /// Starts an upgrade with these roles.
    public void start(Map<MemberName, Role> roles) {
        int version = world.machinesInService().getFirst().upgradeFiles().programs();
        write(
                UpgradeRecord.of(
                        new Plan(
                                "at-" + world.scheduler().nowNanos(),
                                new Programs(version, "/old"),
                                new Programs(version + 1, "/new"),
                                Objects.requireNonNull(judgement.view().systemId()),
                                roles,
                                1L << 30)));
    }

    public UpgradeRecord record() {
        return Objects.requireNonNull(judgement.upgrade());
    }

    /// Returns the commands as of now.
    public UpgradeCommands commands() {
        ClusterView view = judgement.view();
        UpgradeRecord record = record();
        Map<MemberName, DataOffer> offers = new TreeMap<>();
        for (Machine machine : world.machinesInService()) {
            AgentProcess agent = machine.agent();
            if (agent != null
                    && !agent.process().isFrozen()
                    && view.member(machine.member()) != null) {
                offers.put(
                        machine.member(), machine.upgradeFiles().offer(machine.postgres(), record));
            }
        }
        return new UpgradeCommands(record, view, Judgement.settings(view), offers);
    }

    public void rollBack() {
        apply(commands().rollBack(false));
    }

    public void finish() {
        apply(commands().finish(false));
    }

    /// Runs the command that `--status` names, if any. Absent hosts must be powered off.
    public void followAdvice() {
        UpgradeCommands commands = commands();
        UpgradeCommands.Remedy remedy = commands.remedy();
        if (remedy == null) {
            return;
        }
        world.note("operator", "advice", remedy::toString);
        switch (remedy.kind()) {
            case RESUME -> operators.pause(false);
            case ROLL_BACK -> apply(commands.rollBack(remedy.assumeStopped()));
            case FINISH -> apply(commands.finish(remedy.assumeStopped()));
            case FAIL_OVER -> operators.failover(String.valueOf(remedy.member()));
        }
    }

    private void apply(UpgradeCommands.Result result) {
        if (result instanceof UpgradeCommands.Accepted(UpgradeRecord next)
                && !next.equals(record())) {
            write(next);
        }
    }

    /// Replaces the record without the checks of a command.
    public void write(UpgradeRecord record) {
        world.note("operator", "upgrade", record::toString);
        world.store().force("upgrade", ClusterCodec.encode(UpgradeCodec.encode(record)));
    }
}
