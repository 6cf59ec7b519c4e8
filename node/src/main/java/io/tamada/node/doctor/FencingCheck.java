package io.tamada.node.doctor;

import io.tamada.ha.model.Values;
import io.tamada.ha.policy.LeaseMargins;
import io.tamada.ha.settings.AgentKeys;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Checks the lease guard and the watchdog, which stop PostgreSQL when the agent cannot.
final class FencingCheck implements Check {

    private static final Set<String> OFF = Set.of("off", "false", "disable", "disabled");
    private static final Set<String> REQUIRED = Set.of("required", "require");

    @Override
    public List<Diagnosis> examine(DiagnosticContext context) {
        List<Diagnosis> found = new ArrayList<>();
        guard(context, found);
        String mode = word(context.text("watchdog", "mode"));
        String device =
                Objects.requireNonNullElse(
                        context.text("watchdog", "device"),
                        AgentKeys.WATCHDOG_DEVICE.defaultValue());
        if (OFF.contains(word(context.text("lease_guard")))
                && (OFF.contains(mode) || !Files.isWritable(Path.of(device)))) {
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
        if (OFF.contains(mode) || context.machine().hasLeaseGuard()) {
            return;
        }
        String what = "the lease-guard executable is missing or cannot be run";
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
                                "if the agent is killed or frozen, PostgreSQL keeps accepting writes after a failover (split-brain)",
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
