package io.tamada.pg.health;

import io.tamada.ha.model.ClusterSettings;
import io.tamada.ha.model.ServerHealth;
import io.tamada.ha.model.ServerHealth.Cause;
import io.tamada.ha.time.TimeSource;
import io.tamada.pg.health.FailedConnection.ConnectError;
import io.tamada.pg.health.FailedConnection.SincePreviousAttempt;
import io.tamada.pg.login.Logins;
import io.tamada.pg.os.Background;
import io.tamada.pg.os.Job;
import io.tamada.pg.os.JobKind;
import io.tamada.pg.os.OsProcess;
import io.tamada.pg.server.ChangeNotifier;
import io.tamada.pg.server.Postmaster;
import io.tamada.pg.server.ProcessActivity;
import io.tamada.pg.server.ProcessUsage;
import io.tamada.pg.server.ServerProcesses;
import io.tamada.pg.sql.LibpqDefaults;
import io.tamada.pg.sql.PasswordRefusal;
import io.tamada.pg.sql.PersistentSession;
import io.tamada.pg.sql.ServerAddress;
import io.tamada.pg.sql.Sql;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.SocketChannel;
import java.nio.channels.UnresolvedAddressException;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Checks whether a running server accepts new connections, and classifies failures. The persistent
/// session cannot show this, because it survives a hung postmaster and a password change.
///
/// One attempt runs at a time, in the background.
final class ConnectionCheck {

    private static final Duration RETRY_DELAY = Duration.ofSeconds(2);
    private static final Duration INTERVAL_MAX = JobKind.CONNECTION_CHECK.interval();

    private final TimeSource time;
    private final Job job;
    private final Postmaster postmaster;
    private final Logins logins;
    private final PersistentSession sql;
    private final ChangeNotifier changes;
    private @Nullable OsProcess checked;

    private boolean reloaded;
    private long attemptNanos;
    private long intervalNanos;
    private @Nullable Failure finding;

    /// The server's state at the last failed attempt; null after a success.
    private volatile @Nullable Sample lastFailure;

    private volatile @Nullable PasswordRefusal refusal;

    private record Failure(Cause cause, String detail, long sinceNanos) {}

    private record Sample(
            long attemptNanos,
            List<OsProcess> processes,
            ProcessActivity activity,
            long postmasterSwitches) {}

    ConnectionCheck(
            Background background,
            Postmaster postmaster,
            Logins logins,
            PersistentSession sql,
            ChangeNotifier changes) {
        this.postmaster = postmaster;
        this.logins = logins;
        this.sql = sql;
        this.changes = changes;
        time = background.time();
        job = background.job(JobKind.CONNECTION_CHECK);
    }

    /// Returns the current failure; null if the last attempt succeeded.
    synchronized ServerHealth.@Nullable ConnectionFailure failure() {
        if (finding == null) {
            return null;
        }
        Duration lasted = Duration.ofNanos(time.nanos() - finding.sinceNanos());
        return new ServerHealth.ConnectionFailure(finding.cause(), finding.detail(), lasted);
    }

    /// Resets the check when no server should be accepting connections.
    synchronized void reset() {
        checked = null;
        finding = null;
        lastFailure = null;
        refusal = null;
    }

    /// Makes the next attempt due soon, because a reload can block logins.
    synchronized void reloaded() {
        reloaded = true;
    }

    /// Records the result of a probe. An attempt is due five times per `primary_start_timeout`, and
    /// more often when a failure is suspected.
    synchronized void update(OsProcess server, ClusterSettings cluster, boolean suspected) {
        long now = time.nanos();
        if (!server.equals(checked)) {
            reset();
            checked = server;
            attemptNanos = suspected ? now - RETRY_DELAY.toNanos() : now;
        }
        Duration limit =
                cluster.primaryStartTimeout().isZero()
                        ? cluster.timings().ttl()
                        : cluster.primaryStartTimeout();
        intervalNanos =
                suspected || reloaded || lastFailure != null
                        ? RETRY_DELAY.toNanos()
                        : Math.clamp(
                                limit.toNanos() / 5, RETRY_DELAY.toNanos(), INTERVAL_MAX.toNanos());
    }

    /// Starts an attempt if one is due. Returns immediately.
    synchronized void maintain() {
        OsProcess server = checked;
        long now = time.nanos();
        if (server != null && job.isDue() && now - attemptNanos >= intervalNanos) {
            reloaded = false;
            attemptNanos = now;
            job.poll(Duration.ZERO, () -> attempt(server, now));
        }
    }

    private void attempt(OsProcess server, long begun) {
        Failure found = null;
        try {
            logIn();
            lastFailure = null;
            sql.releaseWalSender();
        } catch (SQLException e) {
            List<OsProcess> processes = ServerProcesses.all(postmaster);
            Sample before = lastFailure;
            ProcessActivity activity = new ProcessActivity(processes, time.nanos());
            Sample now =
                    new Sample(begun, processes, activity, ProcessUsage.contextSwitches(server));
            lastFailure = now;
            ProcessUsage usage = ProcessUsage.of(server);
            if (Sql.isLoginTimeout(e)) {
                connectWithoutLogin(logins.local().address());
            }
            SincePreviousAttempt since = before == null ? null : since(before, now, usage);
            FailedConnection failure = new FailedConnection(ending(e), usage.isStopped(), since);
            Cause cause = failure.cause(failure.needsTcpAttempt() && answersOverTcp());
            if (cause != null) {
                String detail =
                        usage.isStopped()
                                ? "the postmaster has been stopped by a signal"
                                : Sql.problem(e);
                found = new Failure(cause, detail, before == null ? begun : before.attemptNanos());
            }
        } finally {
            report(server, found);
        }
    }

    /// Opens and closes a connection. While the password is known to be rejected, it connects
    /// without sending it, which still detects a hung postmaster.
    private void logIn() throws SQLException {
        PasswordRefusal known = refusal;
        if (known != null && known.stillApplies(loginState())) {
            Sql.requireAvailable(logins.local());
            throw known.error();
        }
        refusal = null;
        try {
            Sql.openSecond(logins.local()).close();
        } catch (SQLException e) {
            List<Object> access = Sql.isPasswordRefused(e) ? loginState() : null;
            refusal = access == null ? null : PasswordRefusal.of(access, e, time);
            throw e;
        }
    }

    /// Returns what decides whether the agent's password is accepted: the password, the role and
    /// the loaded access rules. Returns null if the session does not respond.
    private @Nullable List<Object> loginState() {
        Sql.Target local = logins.local();
        long file = LibpqDefaults.passwordFileVersion(local.role());
        if (sql.backendPid() == 0) {
            // A query would need another login. The probes try to open a session anyway.
            return List.of(local, file);
        }
        try {
            String version =
                    sql.one(
                            "SELECT xmin::text || ' ' || pg_conf_load_time() FROM pg_authid WHERE rolname = session_user");
            return List.of(local, file, String.valueOf(version));
        } catch (SQLException _) {
            return null;
        }
    }

    private void report(OsProcess server, @Nullable Failure found) {
        synchronized (this) {
            Failure before = finding;
            if (!server.equals(checked) || (before == null && found == null)) {
                return;
            }
            if (before != null && found != null && before.cause() == found.cause()) {
                return;
            }
            // A different cause restarts the timeout.
            finding =
                    before != null && found != null
                            ? new Failure(found.cause(), found.detail(), attemptNanos)
                            : found;
        }
        changes.notifyListeners();
    }

    private static ConnectError ending(SQLException e) {
        ConnectError ending = ConnectError.of(String.valueOf(e.getSQLState()));
        return ending == ConnectError.REJECTED && Sql.isUnanswered(e)
                ? ConnectError.UNANSWERED
                : ending;
    }

    private static SincePreviousAttempt since(Sample before, Sample now, ProcessUsage postmaster) {
        return new SincePreviousAttempt(
                postmaster.isRunnable() || now.postmasterSwitches() != before.postmasterSwitches(),
                // Activity does not count while a login waits for a lock, because load is then not
                // the cause.
                now.activity().workedSince(before.activity())
                        && now.processes().stream()
                                .noneMatch(ServerProcesses::isLoginWaitingForLock),
                now.processes().stream()
                        .anyMatch(p ->
                                !before.processes().contains(p) && ServerProcesses.isSession(p)),
                now.processes().stream().anyMatch(ServerProcesses::isLoginWaiting));
    }

    /// Whether the server responds over TCP. A deleted socket file blocks the agent, but not TCP
    /// clients.
    private boolean answersOverTcp() {
        Sql.Target tcp = logins.local(false);
        if (tcp.address().equals(logins.local().address())) {
            return false;
        }
        try (Connection _ = Sql.open(tcp)) {
            return true;
        } catch (SQLException e) {
            return !Sql.isUnanswered(e);
        }
    }

    /// Opens a bare connection, so that a working postmaster runs before the next sample. A login
    /// would not do that: none is sent while earlier ones are unanswered.
    private static void connectWithoutLogin(ServerAddress address) {
        boolean unix = address.host().startsWith("/");
        try (SocketChannel channel =
                unix ? SocketChannel.open(StandardProtocolFamily.UNIX) : SocketChannel.open()) {
            channel.configureBlocking(false);
            channel.connect(
                    unix
                            ? UnixDomainSocketAddress.of(
                                    address.host() + "/.s.PGSQL." + address.firstPort())
                            : new InetSocketAddress(address.host(), address.firstPort()));
        } catch (IOException | UnresolvedAddressException _) {
            // If the postmaster has not run, the next sample shows that.
        }
    }
}
