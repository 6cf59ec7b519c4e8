package io.tamada.node.doctor;

import io.tamada.configuration.Finding;
import io.tamada.configuration.LocalConfiguration;
import io.tamada.ha.model.ConfigDocument;
import io.tamada.ha.model.internal.Values;
import io.tamada.ha.policy.LeaseMargins;
import io.tamada.ha.settings.AgentKeys;
import io.tamada.pg.os.OwnUser;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Checks the lease guard and the watchdog, which stop PostgreSQL when the agent cannot.
public final class FencingCheck implements Check {

    private static final Set<String> OFF = Set.of("off", "false", "disable", "disabled");
    private static final Set<String> REQUIRED = Set.of("required", "require");

    FencingCheck() {}

    /// Tries the lease guard, and returns the refusal that the agent would start with.
    public static Optional<Finding> beforeStart(LocalConfiguration local, Machine machine) {
        return refusal(local, guardFailure(local, machine));
    }

    /// Returns a refusal if the member would have no fencing although the user has not chosen that.
    /// Systems other than Linux have no guard, and are for development only.
    ///
    /// @param guardFailure why the lease guard cannot be started; null if it can, or is off
    public static Optional<Finding> refusal(
            LocalConfiguration local, @Nullable String guardFailure) {
        if (guardFailure == null
                || !System.getProperty("os.name", "").equals("Linux")
                || hasWatchdog(local)) {
            return Optional.empty();
        }
        return Optional.of(
                new Finding(
                        Finding.Severity.REFUSED,
                        local.placeOf("lease_guard"),
                        "lease_guard",
                        "there is no watchdog, and the lease guard cannot be started: "
                                + guardFailure
                                + "; otherwise set up a watchdog, or set lease_guard: off to lead without fencing"));
    }

    private static @Nullable String guardFailure(LocalConfiguration local, Machine machine) {
        return OFF.contains(word(DiagnosticContext.text(local.document(), "lease_guard")))
                ? null
                : machine.leaseGuardFailure(
                        Path.of(String.valueOf(local.document().at("postgresql", "data_dir")))
                                .toAbsolutePath()
                                .normalize());
    }

    private static boolean hasWatchdog(LocalConfiguration local) {
        ConfigDocument section = local.document().section("watchdog");
        Path device =
                Path.of(
                        Objects.requireNonNullElse(
                                DiagnosticContext.text(section, "device"),
                                AgentKeys.WATCHDOG_DEVICE.defaultValue()));
        return !OFF.contains(word(DiagnosticContext.text(section, "mode")))
                && Files.isWritable(device)
                && !(OwnUser.isRoot() && isOnlyForRoot(device));
    }

    /// The agent never runs as root, but these checks may.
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
    public List<Diagnosis> examine(DiagnosticContext context) {
        List<Diagnosis> found = new ArrayList<>();
        guard(context, found);
        String mode = word(context.text("watchdog", "mode"));
        if (OFF.contains(word(context.text("lease_guard"))) && !hasWatchdog(context.local())) {
            found.add(
                    Diagnosis.warning(
                            "fencing",
                            "lease_guard is off and there is no watchdog, so this member leads without fencing",
                            "if the agent is killed or frozen, PostgreSQL keeps accepting writes after a failover (split-brain)",
                            "remove lease_guard: off, or set up a watchdog"));
        }
        if (!OFF.contains(mode)) {
            device(context, REQUIRED.contains(mode), found);
            margin(context, found);
        }
        return found;
    }

    private static String word(@Nullable String text) {
        return text == null ? "" : text.toLowerCase(Locale.ROOT);
    }

    private static void guard(DiagnosticContext context, List<Diagnosis> found) {
        String mode = word(context.text("lease_guard"));
        String failure = guardFailure(context.local(), context.machine());
        if (failure == null) {
            return;
        }
        Optional<Finding> refusal = refusal(context.local(), failure);
        if (refusal.isPresent()) {
            found.add(ConfigurationCheck.explained(refusal.get()));
            return;
        }
        String what = "the lease guard cannot be started: " + failure;
        String remedy =
                "use a build for this architecture, put lease-guard on the PATH, or set -Dtamada.native.dir to a directory that is not mounted noexec";
        found.add(
                REQUIRED.contains(mode)
                        ? Diagnosis.problem(
                                "lease guard",
                                what,
                                "with lease_guard: required this member never becomes the leader",
                                remedy)
                        : Diagnosis.warning(
                                "lease guard",
                                what,
                                "if the agent is killed or frozen, only a watchdog prevents split-brain",
                                remedy));
    }

    private static void device(DiagnosticContext context, boolean required, List<Diagnosis> found) {
        String given = context.text("watchdog", "device");
        Path device = Path.of(given == null ? AgentKeys.WATCHDOG_DEVICE.defaultValue() : given);
        boolean there = Files.exists(device);
        if (there ? Files.isWritable(device) : !required && given == null) {
            return;
        }
        String what =
                context.named("watchdog", "device")
                        + ": "
                        + device
                        + (there ? " is not writable by this user" : " does not exist");
        String remedy =
                there
                        ? "grant this user write access with a udev rule"
                        : "load a driver (modprobe softdog), specify another device, or set watchdog.mode: off";
        found.add(
                required
                        ? Diagnosis.problem(
                                "watchdog",
                                what,
                                "with watchdog.mode: required this member never becomes the leader",
                                remedy)
                        : Diagnosis.warning(
                                "watchdog",
                                what,
                                "the member runs without a watchdog, so a hung host is not reset",
                                remedy));
    }

    private static void margin(DiagnosticContext context, List<Diagnosis> found) {
        Duration ttl = context.cluster().timings().ttl();
        long set = Values.integer(context.text("watchdog", "safety_margin")).orElse(0);
        long given = set < 0 ? ttl.toSeconds() / 2 : set;
        long used = LeaseMargins.watchdog(ttl, given).toSeconds();
        if (used < given) {
            found.add(
                    Diagnosis.warning(
                            "watchdog",
                            "%s: does not fit a ttl of %d s"
                                    .formatted(
                                            context.named("watchdog", "safety_margin"),
                                            ttl.toSeconds()),
                            "it leaves too little time to renew the lease, so a margin of "
                                    + used
                                    + " s is used",
                            "remove the setting, decrease safety_margin, or increase ttl"));
        }
    }
}
