package io.tamada.node.upgrade;

import io.tamada.ha.model.ClusterSettings;
import io.tamada.ha.port.PostgresControl;
import io.tamada.ha.port.RelayedPostgres;
import io.tamada.pg.PostgresManager;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Holds the manager of the local server. A manager remembers much about its data, so other data
/// gets a new one.
public final class LocalServer {

    private final Function<ClusterSettings, PostgresManager> managers;
    private final Runnable programsChanged;
    private volatile ClusterSettings settings;
    private @Nullable PostgresManager manager;

    /// Starts without a manager.
    ///
    /// @param programsChanged called when the data may need other programs
    public LocalServer(
            Function<ClusterSettings, PostgresManager> managers,
            ClusterSettings settings,
            Runnable programsChanged) {
        this.managers = managers;
        this.settings = settings;
        this.programsChanged = programsChanged;
    }

    /// Returns the last known dynamic configuration.
    public ClusterSettings settings() {
        return settings;
    }

    void use(ClusterSettings changed) {
        settings = changed;
    }

    public synchronized PostgresManager manager() {
        PostgresManager now = manager;
        if (now == null) {
            now = managers.apply(settings);
            now.expect(settings);
            manager = now;
        }
        return now;
    }

    /// Returns a control that an engine cannot close, because the manager outlives it.
    public static PostgresControl lent(PostgresControl control) {
        return new RelayedPostgres(control) {
            @Override
            public void close() {}
        };
    }

    /// Has a running server read its configuration files again.
    public synchronized void readFilesAgain() {
        if (manager != null) {
            manager.readFilesAgain();
        }
    }

    /// Closes the manager. The server is left as it is.
    public synchronized void forget() {
        if (manager != null) {
            manager.close();
        }
        manager = null;
    }

    void dataReplaced() {
        forget();
        programsChanged.run();
    }
}
