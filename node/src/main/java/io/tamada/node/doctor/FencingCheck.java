package io.tamada.node.doctor;

import io.tamada.configuration.Diagnostic;
import io.tamada.configuration.LocalConfiguration;
import io.tamada.configuration.keys.AgentKeys;
import io.tamada.ha.model.Alarm.Severity;
import io.tamada.ha.model.Finding;
import io.tamada.ha.model.internal.Values;
import io.tamada.ha.policy.LeaseMargins;
import io.tamada.pg.guard.LeaseGuard;
import io.tamada.pg.guard.internal.WatchdogSettings;
import io.tamada.pg.os.OwnUser;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Checks the lease guard and the watchdog, which stop PostgreSQL when the agent cannot.
public final class FencingCheck implements HostCheck {

    FencingCheck() {}

    /// Tests the lease guard, and returns the finding that would prevent the agent from starting,
    /// if any.
    public static Optional<Diagnostic> beforeStart(LocalConfiguration local, GuardTrial guard) {
        return refusal(local, guardFailure(local, guard));
    }

    /// Returns a refusal if the member would have no fencing although the user has not chosen that.
    /// Systems other than Linux have no guard, and are for development only.
    ///
    /// @param guardFailure why the lease guard cannot be started; null if it can, or is off
    public static Optional<Diagnostic> refusal(
            LocalConfiguration local, @Nullable String guardFailure) {
        if (guardFailure == null
                || !System.getProperty("os.name", "").equals("Linux")
                || hasWatchdog(local)) {
            return Optional.empty();
        }
        String problem =
                "lease_guard: there is no watchdog, and the lease guard cannot be started: %s; otherwise set up a watchdog, or set lease_guard: off to lead without fencing"
                        .formatted(guardFailure);
        return Optional.of(local.toDiagnostic("lease_guard", problem));
    }

    private static @Nullable String guardFailure(LocalConfiguration local, GuardTrial guard) {
        return guardMode(local) == LeaseGuard.Mode.OFF ? null : guard.failure(local.dataDir());
    }

    private static boolean hasWatchdog(LocalConfiguration local) {
        WatchdogSettings watchdog = watchdog(local);
        return watchdog != null
                && Files.isWritable(watchdog.device())
                && !(OwnUser.isRoot() && isOnlyForRoot(watchdog.device()));
    }

    /// Whether only root can write to the device. The agent never runs as root, but these checks
    /// may.
    private static boolean isOnlyForRoot(Path device) {
        try {
            Set<PosixFilePermission> mode = Files.getPosixFilePermissions(device);
            return Files.getAttribute(device, "unix:uid").equals(0)
                    && !mode.contains(PosixFilePermission.OTHERS_WRITE)
                    && (!mode.contains(PosixFilePermission.GROUP_WRITE)
                            || Files.getAttribute(device, "unix:gid").equals(0));
        } catch (IOException _) {
            return true;
        }
    }

    @Override
    public List<Finding> run(DiagnosticContext context) {
        CheckReport report = new CheckReport("fencing");
        checkLeaseGuard(context, report.under("lease guard"));
        if (guardMode(context.local()) == LeaseGuard.Mode.OFF && !hasWatchdog(context.local())) {
            report.warning(
                    "lease_guard is off and there is no watchdog, so this member leads without fencing",
                    "if the agent is killed or frozen, PostgreSQL keeps accepting writes after a failover (split-brain)",
                    "remove lease_guard: off, or set up a watchdog");
        }
        WatchdogSettings watchdog = watchdog(context.local());
        if (watchdog != null) {
            checkDevice(context, watchdog, report.under("watchdog"));
            checkSafetyMargin(context, report.under("watchdog"));
        }
        return report.findings();
    }

    public static LeaseGuard.Mode guardMode(LocalConfiguration local) {
        Object given = local.document().at("lease_guard");
        String word = Objects.toString(given, AgentKeys.LEASE_GUARD.defaultValue());
        return switch (word.toLowerCase(Locale.ROOT)) {
            case "off", "false", "disabled" -> LeaseGuard.Mode.OFF;
            case "required", "require" -> LeaseGuard.Mode.REQUIRED;
            default -> LeaseGuard.Mode.ON;
        };
    }

    /// Returns null if the watchdog is off, or if its section is invalid, which validation reports.
    private static @Nullable WatchdogSettings watchdog(LocalConfiguration local) {
        try {
            WatchdogSettings settings = WatchdogSettings.of(local.document().section("watchdog"));
            return settings.mode() == WatchdogSettings.Mode.OFF ? null : settings;
        } catch (IllegalArgumentException _) {
            return null;
        }
    }

    private static void checkLeaseGuard(DiagnosticContext context, CheckReport report) {
        String failure = guardFailure(context.local(), context.guard());
        if (failure == null) {
            return;
        }
        Optional<Diagnostic> refusal = refusal(context.local(), failure);
        if (refusal.isPresent()) {
            report.findings().addAll(ConfigurationCheck.explained(List.of(refusal.get())));
            return;
        }
        String what = "the lease guard cannot be started: " + failure;
        String remedy =
                "use a build for this architecture, put lease-guard on the PATH, or set -Dtamada.native.dir to a directory that is not mounted noexec";
        boolean required = guardMode(context.local()) == LeaseGuard.Mode.REQUIRED;
        String why =
                required
                        ? "with lease_guard: required this member never becomes the leader"
                        : "if the agent is killed or frozen, only a watchdog prevents split-brain";
        report.add(severity(required), "", what, why, remedy);
    }

    private static Severity severity(boolean required) {
        return required ? Severity.CRITICAL : Severity.WARNING;
    }

    private static void checkDevice(
            DiagnosticContext context, WatchdogSettings watchdog, CheckReport report) {
        boolean required = watchdog.mode() == WatchdogSettings.Mode.REQUIRED;
        String given = context.text("watchdog", "device");
        Path device = watchdog.device();
        boolean deviceExists = Files.exists(device);
        if (deviceExists ? Files.isWritable(device) : !required && given == null) {
            return;
        }
        String fault = deviceExists ? " is not writable by this user" : " does not exist";
        String what = context.nameAndLocation("watchdog", "device") + ": " + device + fault;
        String remedy =
                deviceExists
                        ? "grant this user write access with a udev rule"
                        : "load a driver (modprobe softdog), specify another device, or set watchdog.mode: off";
        String why =
                required
                        ? "with watchdog.mode: required this member never becomes the leader"
                        : "the member runs without a watchdog, so a hung host is not reset";
        report.add(severity(required), "", what, why, remedy);
    }

    private static void checkSafetyMargin(DiagnosticContext context, CheckReport report) {
        Duration ttl = context.cluster().timings().ttl();
        long set = Values.integer(context.text("watchdog", "safety_margin")).orElse(0);
        long given = set < 0 ? ttl.toSeconds() / 2 : set;
        long used = LeaseMargins.watchdog(ttl, given).toSeconds();
        if (used < given) {
            String setting = context.nameAndLocation("watchdog", "safety_margin");
            report.warning(
                    "%s: does not fit a ttl of %d s".formatted(setting, ttl.toSeconds()),
                    "it leaves too little time to renew the lease, so a margin of %s s is used"
                            .formatted(used),
                    "remove the setting, decrease safety_margin, or increase ttl");
        }
    }
}
