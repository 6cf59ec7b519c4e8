package io.tamada.agent;

import io.tamada.agent.log.AgentLog;
import io.tamada.agent.log.LogSettings;
import io.tamada.configuration.LocalConfiguration;
import io.tamada.node.internal.NodeHost;
import io.tamada.node.log.Redactor;
import java.io.IOException;
import java.io.PrintStream;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Adds logging and systemd notifications to the node in the `tamada` process.
final class AgentHost implements NodeHost, AutoCloseable {

    private final PrintStream err;
    private final SystemdNotifier systemd;
    private volatile @Nullable AgentLog log;
    private volatile boolean started;

    AgentHost(PrintStream err, Map<String, String> environment) {
        this.err = err;
        systemd = new SystemdNotifier(environment.get("NOTIFY_SOCKET"));
    }

    @Override
    public void configure(LocalConfiguration configuration) throws IOException {
        LogSettings settings = LogSettings.of(configuration.document().section("log"));
        Redactor redactor = new Redactor(configuration.secrets());
        AgentLog open = log;
        try {
            if (open == null) {
                log = AgentLog.start(settings, redactor, err);
            } else {
                open.configure(settings, redactor);
            }
        } catch (IOException e) {
            throw new IOException("log.dir: cannot write the log file: " + e, e);
        }
    }

    /// Tells systemd that the agent is ready. This waits until the node has started, because an
    /// earlier reload could not report its result.
    void started() {
        started = true;
        ready();
    }

    @Override
    public void ready() {
        if (started) {
            systemd.ready();
        }
    }

    @Override
    public void reloading() {
        systemd.reloading();
    }

    @Override
    public void stopping() {
        systemd.stopping();
    }

    @Override
    public int logQueueSize() {
        AgentLog open = log;
        return open == null ? 0 : open.queueSize();
    }

    @Override
    public long logRecordsLost() {
        AgentLog open = log;
        return open == null ? 0 : open.recordsLost();
    }

    /// Flushes and closes the log.
    ///
    /// @return whether every line was written
    boolean finishLog() {
        AgentLog open = log;
        return open == null || open.finish();
    }

    @Override
    public void close() {
        boolean _ = finishLog();
    }
}
