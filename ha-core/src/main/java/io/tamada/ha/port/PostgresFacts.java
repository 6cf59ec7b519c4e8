package io.tamada.ha.port;

import io.tamada.ha.model.DataFacts;
import io.tamada.ha.model.HostFault;
import io.tamada.ha.model.MissingWal;
import io.tamada.ha.model.ServerHealth;
import io.tamada.ha.model.StorageFault;
import io.tamada.ha.model.TimelineOrigin;
import org.jspecify.annotations.Nullable;

/// What a [PostgresControl] knows beside the state of the server. A new fact is added here, and
/// passes through every [RelayedPostgres] without a method of its own.
public final class PostgresFacts {
    private final @Nullable StorageFault storageFault;
    private final @Nullable MissingWal missingWal;
    private final DataFacts data;
    private final ServerHealth health;
    private final @Nullable TimelineOrigin origin;
    private final boolean commitsWait;
    private final boolean asynchronousDefaults;
    private final boolean recoveryConflict;
    private final @Nullable HostFault hostFault;

    private PostgresFacts(Builder b) {
        storageFault = b.control.storageFault();
        missingWal = b.control.missingWal();
        data = b.control.dataFacts();
        health = b.control.health();
        origin = b.control.timelineOrigin();
        commitsWait = b.control.commitsWait();
        asynchronousDefaults = b.asynchronousDefaults;
        hostFault = b.hostFault;
        recoveryConflict = b.recoveryConflict;
    }

    /// Starts with the facts for which the control has methods.
    public static Builder builder(PostgresControl control) {
        return new Builder(control);
    }

    /// Returns these facts with the answers of a control that may override those methods.
    PostgresFacts through(PostgresControl relay) {
        return builder(relay)
                .asynchronousDefaults(asynchronousDefaults)
                .hostFault(hostFault)
                .recoveryConflict(recoveryConflict)
                .build();
    }

    /// See [PostgresControl#storageFault].
    public @Nullable StorageFault storageFault() {
        return storageFault;
    }

    /// See [PostgresControl#missingWal].
    public @Nullable MissingWal missingWal() {
        return missingWal;
    }

    /// See [PostgresControl#dataFacts].
    public DataFacts data() {
        return data;
    }

    /// See [PostgresControl#health].
    public ServerHealth health() {
        return health;
    }

    /// See [PostgresControl#timelineOrigin].
    public @Nullable TimelineOrigin origin() {
        return origin;
    }

    /// See [PostgresControl#commitsWait].
    public boolean commitsWait() {
        return commitsWait;
    }

    /// Whether the default of a role or a database may keep commits from waiting for a synchronous
    /// standby. A failover then applies `maximum_lag_on_failover` to all WAL.
    public boolean asynchronousDefaults() {
        return asynchronousDefaults;
    }

    /// Returns what keeps the agent from reading the state of the data or from starting the server;
    /// null for nothing. Without it, a control file that could not be read counts as damaged.
    public @Nullable HostFault hostFault() {
        return hostFault;
    }

    /// Whether a standby's replay waits for a query. It opens no new stream until that query ends.
    public boolean recoveryConflict() {
        return recoveryConflict;
    }

    /// Collects the facts for which [PostgresControl] has no method.
    public static final class Builder {
        private final PostgresControl control;
        private boolean asynchronousDefaults;
        private boolean recoveryConflict;
        private @Nullable HostFault hostFault;

        private Builder(PostgresControl control) {
            this.control = control;
        }

        public Builder asynchronousDefaults(boolean value) {
            asynchronousDefaults = value;
            return this;
        }

        public Builder hostFault(@Nullable HostFault value) {
            hostFault = value;
            return this;
        }

        public Builder recoveryConflict(boolean value) {
            recoveryConflict = value;
            return this;
        }

        public PostgresFacts build() {
            return new PostgresFacts(this);
        }
    }
}
