package io.tamada.node.upgrade;

import io.tamada.ha.HaStatus;
import io.tamada.ha.dcs.Subscription;
import io.tamada.ha.model.ClusterView;
import io.tamada.ha.model.MemberName;
import io.tamada.ha.model.MemberStatus;
import io.tamada.ha.model.internal.Errors;
import io.tamada.ha.port.PostgresControl;
import io.tamada.ha.port.TaskResult;
import io.tamada.ha.port.internal.ForwardingPostgresControl;
import io.tamada.ha.port.internal.ServerAction;
import io.tamada.ha.upgrade.DataOffer;
import io.tamada.ha.upgrade.LocalState;
import io.tamada.ha.upgrade.UpgradeCodec;
import io.tamada.ha.upgrade.UpgradeControl;
import io.tamada.ha.upgrade.UpgradeRecord;
import io.tamada.ha.upgrade.UpgradeStep;
import io.tamada.ha.upgrade.UpgradeTask;
import io.tamada.operations.protocol.MemberCheck;
import io.tamada.pg.upgrade.CloneSpace;
import io.tamada.pg.upgrade.LocalUpgrade;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Adds the steps of a major upgrade to the HA engine's control of PostgreSQL.
public final class UpgradablePostgres extends ForwardingPostgresControl implements UpgradeControl {
    private static final System.Logger LOG = System.getLogger(UpgradablePostgres.class.getName());
    private final LocalServer server;
    private final LocalUpgrade localUpgrade;

    /// Wraps a control that delegates to `server`.
    public UpgradablePostgres(
            PostgresControl control, LocalServer server, LocalUpgrade localUpgrade) {
        super(control);
        this.server = server;
        this.localUpgrade = localUpgrade;
    }

    @Override
    public Subscription onAction(Consumer<ServerAction> journal) {
        Subscription ofServer = super.onAction(journal);
        Subscription ofUpgrade = localUpgrade.onAction(journal);
        return () -> {
            ofUpgrade.close();
            ofServer.close();
        };
    }

    @Override
    public LocalState upgradeState(@Nullable UpgradeRecord record) throws InterruptedException {
        try {
            return localUpgrade.state(record != null);
        } catch (IOException | IllegalArgumentException e) {
            return LocalState.unreadable("could not read the state of the upgrade: " + e);
        }
    }

    @Override
    public TaskResult run(UpgradeStep step) {
        try {
            return step.task().replacesData() ? replace(step) : attempt(step);
        } catch (InterruptedException e) {
            return new TaskResult.Cancelled();
        } catch (SQLException e) {
            // Connection failures, insufficient resources and shutdowns are temporary, so the step
            // can be retried.
            return new TaskResult.Failed(
                    Errors.text(e),
                    String.valueOf(e.getSQLState()).matches("(08(?!004)|53|57).*")
                            && step.task() != UpgradeTask.PREPARE);
        } catch (IOException e) {
            return new TaskResult.Failed(
                    e.getClass() == IOException.class ? Errors.text(e) : e.toString(), false);
        }
    }

    private TaskResult replace(UpgradeStep step)
            throws IOException, SQLException, InterruptedException {
        return server.withoutManager(() -> {
            localUpgrade.killWriters();
            return attempt(step);
        });
    }

    private TaskResult attempt(UpgradeStep step)
            throws IOException, SQLException, InterruptedException {
        String note = null;
        switch (step.task()) {
            case PREPARE -> localUpgrade.prepare(step.upgrade().plan());
            case PARK -> localUpgrade.park(step.upgrade().plan());
            case CONVERT -> localUpgrade.convert();
            case LINK -> localUpgrade.link(Objects.toString(step.leaderUrl(), ""));
            case SET_ASIDE -> localUpgrade.setAside(Objects.requireNonNull(step.upgrade().newId()));
            case SWAP -> localUpgrade.swap();
            case ANNOUNCE -> localUpgrade.prepareFirstStart(step.upgrade());
            case JOIN -> localUpgrade.join();
            case COMMIT -> note = localUpgrade.commitEmptyTransaction();
            case FREE -> localUpgrade.freeOldData();
            case ANALYZE -> note = localUpgrade.analyze(step.upgrade().plan());
            case CLEAN_UP -> localUpgrade.cleanUp(step.upgrade().successor() != null);
            case DISCARD -> localUpgrade.discard();
            case RESTORE -> {
                localUpgrade.killTools();
                TaskResult stopped = server.stopLeftover();
                if (!stopped.succeeded()) {
                    return stopped;
                }
                localUpgrade.restore(step.upgrade());
            }
            case RECOVER -> localUpgrade.recover(step.upgrade().plan());
            case FORGET -> localUpgrade.forget();
        }
        return new TaskResult.Succeeded(note);
    }

    /// Removes the temporary cluster of a check whose agent was killed.
    public void removeCheckLeftovers() {
        try {
            localUpgrade.removeCheckLeftovers();
        } catch (IOException e) {
            LOG.log(
                    System.Logger.Level.WARNING,
                    "Could not remove the files of an interrupted upgrade check: {0}",
                    e.toString());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /// Finds the obstacles to an upgrade of this member.
    public MemberCheck check(Path binDir, HaStatus status) throws InterruptedException {
        ClusterView view = Objects.requireNonNullElse(status.view(), ClusterView.EMPTY);
        MemberStatus leader = view.leaderMember();
        return localUpgrade.check(
                binDir,
                view.members().keySet().stream().map(MemberName::value).collect(Collectors.toSet()),
                leader == null || leader.name().equals(status.member().name())
                        ? null
                        : leader.connUrl());
    }

    /// See [LocalUpgrade#space].
    public CloneSpace space() {
        return localUpgrade.space();
    }

    /// Returns the step of the check in progress; null for none.
    public @Nullable String checking() {
        return localUpgrade.checking();
    }

    /// Returns which data this member has for taking over as the leader during an upgrade.
    public DataOffer offer(HaStatus status) throws InterruptedException {
        UpgradeRecord record =
                UpgradeCodec.decode(Objects.requireNonNullElse(status.view(), ClusterView.EMPTY));
        try {
            return record == null ? DataOffer.NONE : localUpgrade.offer(record);
        } catch (IOException | IllegalArgumentException e) {
            LOG.log(System.Logger.Level.WARNING, "Could not examine the data: {0}", e.toString());
            return DataOffer.NONE;
        }
    }
}
