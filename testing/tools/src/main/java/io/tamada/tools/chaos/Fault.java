package io.tamada.tools.chaos;

import io.tamada.tools.Flags;
import java.util.Set;
import org.jspecify.annotations.NullMarked;

/// A kind of fault. To add one, write its effect and list it in [Catalog].
///
/// @param latent whether it shows only when something is used; it then begins before the operation
@NullMarked
public record Fault(String name, Effect effect, Set<Means> needs, boolean latent) {

    /// Begins the fault, calls [Strike#hold] if it lasts, and ends it. Runs in a thread of its own.
    public interface Effect {
        void inflict(Strike strike) throws Exception;
    }

    /// The prerequisites of some faults.
    public enum Means {
        /// Network namespaces and small disks.
        DIVISION,
        /// An external DCS server.
        SERVER,
        /// A wall clock for each member.
        CLOCKS,
        /// Disks that can be frozen, and can lose writes.
        DISKS;

        /// Whether any cluster of a run with these flags has it.
        public boolean isIn(Flags flags) {
            return switch (this) {
                case DIVISION -> flags.has("divided");
                case SERVER -> flags.has("dcs=etcd") || flags.has("vary");
                case CLOCKS -> flags.value("clock").isPresent();
                case DISKS -> flags.has("disks");
            };
        }
    }

    public static Fault of(String name, Effect effect, Means... needs) {
        return new Fault(name, effect, Set.of(needs), false);
    }

    public static Fault latent(String name, Effect effect) {
        return new Fault(name, effect, Set.of(), true);
    }
}
