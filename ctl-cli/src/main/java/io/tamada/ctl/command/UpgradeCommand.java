package io.tamada.ctl.command;

import io.tamada.client.ClusterClient;
import io.tamada.client.Operation;
import io.tamada.client.OperationResult;
import io.tamada.client.Outcome;
import io.tamada.client.UpgradeCheck;
import io.tamada.client.UpgradeOptions;
import io.tamada.client.UpgradePlan;
import io.tamada.client.UpgradeStatus;
import io.tamada.ctl.CtlError;
import io.tamada.ctl.output.VerdictText;
import io.tamada.ctl.terminal.Colors;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(
        name = "upgrade",
        description = {
            "Upgrades PostgreSQL to another major version, and can roll it back.",
            "The agents perform the upgrade, and continue if this command exits.",
            "Exits with 0 on success, 1 if it is refused or rolled back, and 4 if the result is not known yet."
        },
        footer = {
            "  tamadactl upgrade batman --bin-dir /usr/lib/postgresql/18/bin --check",
            "  tamadactl upgrade batman --bin-dir /usr/lib/postgresql/18/bin",
            "  tamadactl upgrade batman --finish"
        })
final class UpgradeCommand extends ClusterCommand {

    private static final String SLOTS =
            " Any logical slots are dropped: their consumers get an error, and must be resynchronized.";

    @Option(
            names = "--bin-dir",
            paramLabel = "DIR",
            description = "Directory of the new PostgreSQL programs on every host.")
    private @Nullable String binDir;

    @Option(names = "--check", description = "Show the problems and the plan, and change nothing.")
    private boolean check;

    @Option(
            names = "--hold",
            paramLabel = "MEMBER",
            description =
                    "Standby that keeps the old version for a rollback. Default: chosen for you.")
    private @Nullable String held;

    @Option(
            names = "--no-hold",
            description = "Upgrade all standbys at once. No rollback is possible.")
    private boolean noHold;

    @Option(names = "--status", description = "Show the current or last upgrade.")
    private boolean status;

    @Option(names = "--rollback", description = "Return to the old version.")
    private boolean rollback;

    @Option(
            names = "--finish",
            description =
                    "Upgrade the held standby and delete the old data, or give up a rollback whose standby is lost.")
    private boolean finish;

    @Option(
            names = "--assume-stopped",
            description =
                    "With --rollback or --finish after a pause: you have made sure that the servers of absent members are stopped.")
    private boolean assumeStopped;

    @Option(
            names = "--ignore-schema-errors",
            description =
                    "With --force: upgrade even if the schema did not load into the new version.")
    private boolean ignoreSchemaErrors;

    @Option(names = "--force", description = "Do not ask for confirmation.")
    private boolean force;

    @Override
    protected Outcome execute() {
        if (Stream.of(binDir != null, status, rollback, finish).filter(given -> given).count()
                != 1) {
            throw new CtlError("Give exactly one of --bin-dir, --status, --rollback and --finish");
        }
        if (binDir == null && (check || noHold || held != null)) {
            throw new CtlError("--check, --hold and --no-hold need --bin-dir");
        }
        if (assumeStopped && !rollback && !finish) {
            throw new CtlError("--assume-stopped needs --rollback or --finish");
        }
        if (noHold && held != null) {
            throw new CtlError("--hold and --no-hold exclude each other");
        }
        ClusterClient target = ctl.open(cluster, null, ctl::timestamp);
        if (binDir != null) {
            return upgrade(target, new UpgradeOptions(binDir, !noHold, held));
        }
        if (status) {
            target.upgradeStatus()
                    .ifPresentOrElse(
                            this::show,
                            () -> console().line("This cluster has had no major upgrade"));
            return Outcome.DONE;
        }
        return finish ? finish(target) : rollBack(target);
    }

    private Outcome finish(ClusterClient target) {
        Operation<Optional<String>> end = target.prepare().finishUpgrade(assumeStopped);
        if (end.plan().isPresent()) {
            console()
                    .line(
                            "This gives up the rollback, and DISCARDS what the old version has written since. "
                                    + end.plan().orElseThrow()
                                    + " becomes the primary with the upgraded data."
                                    + SLOTS);
            confirmOrAbort(force, "Continue with the new version?");
        } else {
            confirmOrAbort(
                    force, "Delete the data of the old version? There is no rollback afterwards.");
        }
        return report(end.run());
    }

    private Outcome rollBack(ClusterClient target) {
        Operation<Optional<String>> back = target.prepare().rollBackUpgrade(assumeStopped);
        if (back.plan().isPresent()) {
            console()
                    .line(
                            "A rollback DISCARDS everything written since the upgrade. "
                                    + back.plan().orElseThrow()
                                    + " becomes the primary with the old data, and the other members are cloned from it. The upgraded data is kept beside each data directory."
                                    + SLOTS);
            confirmOrAbort(force, "Roll back?");
        }
        return report(back.run());
    }

    private Outcome upgrade(ClusterClient target, UpgradeOptions options) {
        Optional<OperationResult> begun = check ? Optional.empty() : target.awaitUpgrade(options);
        if (begun.isPresent()) {
            return report(begun.get());
        }
        Operation<UpgradeCheck> upgrade = target.prepare().upgrade(options);
        if (upgrade.isAlreadyDone() && !check) {
            return report(upgrade.run());
        }
        UpgradePlan plan = upgrade.plan().plan();
        console().print(VerdictText.text(plan.verdicts(), Colors.of(ctl.host())));
        if (!plan.isPossible()) {
            console().line("The upgrade is not possible; nothing was changed");
            return Outcome.REFUSED;
        }
        console()
                .line(
                        "Plan: upgrade from version "
                                + plan.oldVersion()
                                + " to "
                                + plan.newVersion());
        plan.members().forEach((name, method) -> console().line("  " + name + ": " + text(method)));
        if (check) {
            return Outcome.DONE;
        }
        if (force && upgrade.plan().hasSchemaErrors() && !ignoreSchemaErrors) {
            console()
                    .line(
                            "The schema could not be loaded into the new version; nothing was changed. Add --ignore-schema-errors to stop the primary and try anyway");
            return Outcome.REFUSED;
        }

        confirmOrAbort(force, "Clients are not served while pg_upgrade runs. Upgrade now?");
        return report(upgrade.run());
    }

    private static String text(UpgradePlan.Method method) {
        return switch (method) {
            case LEADER -> "runs pg_upgrade --link and stays the leader";
            case LINK -> "keeps its table files and copies the system catalogs";
            case HOLD -> "stops and keeps the old version until --finish, to allow a rollback";
            case CLONE -> "is cloned";
        };
    }

    private void show(UpgradeStatus upgrade) {
        String phase = upgrade.phase().name().toLowerCase(Locale.ROOT).replace('_', ' ');
        console()
                .line(
                        "Upgrade from version %d to %d: %s"
                                .formatted(upgrade.oldVersion(), upgrade.newVersion(), phase));
        upgrade.members().forEach((name, state) -> console().line("  " + name + ": " + state));
        if (!upgrade.note().isEmpty()) {
            console().line("Note: " + upgrade.note());
        }
    }

    @Override
    protected int exitCodeFor(Outcome outcome) {
        return switch (outcome) {
            case DONE, ACCEPTED -> 0;
            case REFUSED -> 1;
            case UNKNOWN -> 4;
        };
    }
}
