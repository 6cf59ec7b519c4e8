package io.tamada.tools.chaos;

import io.tamada.tools.Flags;
import java.util.List;
import java.util.Random;
import java.util.function.Function;
import org.jspecify.annotations.NullMarked;

/// What differs between the clusters of a run.
///
/// @param mode `synchronous_mode`
/// @param failsafe `failsafe_mode`
/// @param crossSite `synchronous_cross_site`
/// @param guarded whether the lease guard is enabled
@NullMarked
public record Setup(
        boolean etcd,
        String mode,
        boolean strict,
        String failsafe,
        String crossSite,
        boolean guarded) {

    /// With `vary`, whatever no flag sets is drawn.
    static Setup of(Flags flags, Random random) {
        Function<List<String>, String> draw =
                values -> values.get(flags.has("vary") ? random.nextInt(values.size()) : 0);
        String mode = flags.value("mode").orElse(draw.apply(List.of("off", "on", "quorum")));
        return new Setup(
                flags.value("dcs").orElse(draw.apply(List.of("raft", "etcd"))).equals("etcd"),
                mode,
                flags.has("strict")
                        || (flags.has("vary") && !mode.equals("off") && random.nextBoolean()),
                flags.value("failsafe").orElse(draw.apply(List.of("off", "on", "quorum"))),
                flags.value("cross-site").orElse(draw.apply(List.of("any", "prefer_remote"))),
                !flags.has("unguarded"));
    }

    public boolean isSynchronous() {
        return !mode.equals("off");
    }

    /// The dynamic configuration.
    String yaml() {
        return "{synchronous_mode: %s, synchronous_mode_strict: %s, failsafe_mode: %s, synchronous_cross_site: %s}"
                .formatted(mode, strict, failsafe, crossSite);
    }

    @Override
    public String toString() {
        return (etcd ? "etcd " : "embedded DCS ") + yaml() + (guarded ? "" : ", no lease guard");
    }
}
