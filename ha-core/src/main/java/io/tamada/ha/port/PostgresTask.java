package io.tamada.ha.port;

import io.tamada.ha.dcs.HeldLease;
import io.tamada.ha.model.Timeline;
import io.tamada.ha.model.Upstream;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// A long operation on the local PostgreSQL instance. At most one runs at a time, in the
/// background, while the policy monitors it.
public sealed interface PostgresTask {

    /// Returns the title that operators see while the task runs.
    String title();

    /// Creates a new cluster in the empty data directory, with `initdb` or a custom method, and
    /// starts it.
    record Initialize() implements PostgresTask {
        @Override
        public String title() {
            return "bootstrap";
        }
    }

    /// Creates roles, grants privileges and runs scripts once a new cluster accepts connections.
    record FinishBootstrap() implements PostgresTask {
        @Override
        public String title() {
            return "post_bootstrap";
        }
    }

    /// Stops the server of a failed bootstrap and renames its data directory with the suffix
    /// `.failed`.
    record DiscardBootstrap() implements PostgresTask {
        @Override
        public String title() {
            return "discarding failed bootstrap";
        }
    }

    /// Copies the data from a source into the data directory, replacing its contents.
    ///
    /// @param source [Upstream#none()] for methods that need no running source
    /// @param baseBackupOnly whether to use only the built-in method
    record Clone(Upstream source, boolean baseBackupOnly) implements PostgresTask {
        @Override
        public String title() {
            return switch (source) {
                case Upstream.None() -> "bootstrap (without leader)";
                case Upstream.Member(var name, _) -> "bootstrap from '" + name + "'";
                case Upstream.Remote _ -> "bootstrap_standby_leader";
            };
        }
    }

    /// Starts the stopped server as a primary on its own timeline.
    record StartPrimary(Duration timeout) implements PostgresTask {
        @Override
        public String title() {
            return "starting primary after failure";
        }
    }

    /// Starts the stopped server as a standby.
    ///
    /// @param leading whether it is the standby leader
    record StartStandby(Upstream upstream, boolean leading, Duration timeout)
            implements PostgresTask {
        @Override
        public String title() {
            return "starting as a standby";
        }
    }

    /// Stops the server.
    ///
    /// @param checkpoint whether to run a checkpoint first, while clients are still served, to
    ///   shorten the shutdown
    /// @param timeout when to escalate to a more forceful shutdown; null for never
    record Stop(Mode mode, boolean checkpoint, @Nullable Duration timeout, Reason reason)
            implements PostgresTask {

        public enum Mode {
            /// Terminates sessions, writes a shutdown checkpoint and sends all WAL.
            FAST,
            /// Terminates immediately, as in a crash.
            IMMEDIATE
        }

        public enum Reason {
            SWITCHOVER,
            /// The timeout limits only client downtime. It does not apply to the preceding
            /// checkpoint, during which clients still write.
            BOUNDED_SWITCHOVER,
            DEMOTION,
            STORE_SILENT,
            DEMOTE_CLUSTER,
            SHUTDOWN,
            START_TOO_SLOW,
            NO_DATA,
            REINITIALIZE,

            /// The primary stops for a major upgrade, and no other member takes over.
            UPGRADE
        }

        @Override
        public String title() {
            return switch (reason) {
                case SWITCHOVER, BOUNDED_SWITCHOVER -> "switchover: demote";
                case DEMOTION,
                        STORE_SILENT,
                        DEMOTE_CLUSTER,
                        SHUTDOWN,
                        START_TOO_SLOW,
                        NO_DATA,
                        REINITIALIZE,
                        UPGRADE ->
                        "stopping";
            };
        }
    }

    /// Restarts the server in its current role.
    ///
    /// @param upstream the new upstream of a standby; null to keep the current one
    record Restart(@Nullable Upstream upstream, Duration timeout) implements PostgresTask {
        @Override
        public String title() {
            return upstream == null ? "restart" : "changing primary_conninfo and restarting";
        }
    }

    /// Promotes the standby. The lease is checked again just before the irreversible step.
    ///
    /// @param skipped the timeline numbers after the current one that the promotion must not take
    record Promote(HeldLease lease, Duration timeout, List<Timeline> skipped)
            implements PostgresTask {
        public Promote {
            skipped = List.copyOf(skipped);
        }

        /// Creates a promotion to the next timeline number that the server finds unused.
        public Promote(HeldLease lease, Duration timeout) {
            this(lease, timeout, List.of());
        }

        @Override
        public String title() {
            return "promote";
        }
    }

    /// Runs `pg_rewind` to undo local changes after the fork point.
    record Rewind(Upstream source) implements PostgresTask {
        @Override
        public String title() {
            return source instanceof Upstream.Member(var name, _)
                    ? "running pg_rewind from " + name
                    : "running pg_rewind";
        }
    }

    /// Runs crash recovery in single-user mode, so that the data can be compared and rewound.
    record CrashRecovery() implements PostgresTask {
        @Override
        public String title() {
            return "doing crash recovery in a single user mode";
        }
    }

    /// Copies logical slots from the leader and restarts the standby.
    record CopyLogicalSlots(Upstream leader, Set<String> slots) implements PostgresTask {
        public CopyLogicalSlots {
            slots = Set.copyOf(slots);
        }

        @Override
        public String title() {
            return "copy_logical_slots";
        }
    }

    /// Stops the server immediately and clones the data again.
    record Reinitialize(Upstream source, boolean baseBackupOnly) implements PostgresTask {
        @Override
        public String title() {
            return "reinitialize";
        }
    }
}
