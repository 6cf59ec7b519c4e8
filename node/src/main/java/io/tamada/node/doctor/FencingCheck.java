package io.tamada.node.doctor;

import io.tamada.ha.model.HaTimings;
import io.tamada.ha.model.Values;
import io.tamada.ha.settings.AgentKeys;
import java.nio.file.Files;
import java.nio.file.Path;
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
            margin(context, REQUIRED.contains(mode), found);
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

    private static void margin(DiagnosticContext context, boolean required, List<Diagnosis> found) {
        if (!required && context.text("watchdog", "safety_margin") == null) {
            return;
        }
        HaTimings timings = context.cluster().timings();
        long ttl = timings.ttl().toSeconds();
        long margin =
                Values.integer(context.text("watchdog", "safety_margin"))
                        .orElse(AgentKeys.WATCHDOG_SAFETY_MARGIN.defaultValue());
        long timeout = margin == -1 ? ttl / 2 : ttl - margin;
        if (timeout < timings.loopWait().toSeconds()) {
            found.add(
                    Diagnosis.problem(
                            "watchdog",
                            context.named("watchdog", "safety_margin")
                                    + ": leaves a watchdog timeout of "
                                    + timeout
                                    + " s with a ttl of "
                                    + ttl
                                    + " s, which is less than loop_wait",
                            "a healthy host would be reset between two HA cycles, so the watchdog is not used",
                            "decrease safety_margin, or increase ttl"));
        }
    }
}
