package io.tamada.node.rehearsal;

import io.tamada.dcs.health.MemberReport;
import io.tamada.ha.model.MemberStatus;
import io.tamada.ha.model.Peer;
import io.tamada.ha.time.Deadline;
import io.tamada.ha.time.TimeSource;
import io.tamada.operations.protocol.Rehearsal;
import io.tamada.operations.protocol.Rehearsal.Result;
import io.tamada.pg.source.ExpectedServer;
import io.tamada.pg.source.LoginRehearsal;
import io.tamada.pg.sql.ServerAddress;
import io.tamada.pg.sql.Sql;
import io.tamada.rest.MemberRelay;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.Socket;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Tries each route to another member once, with the client and the credentials of a failover.
record PeerRoutes(MemberRelay relay, TimeSource time) {
    private static final Duration TIMEOUT = Duration.ofSeconds(2);

    /// The result of a status request.
    ///
    /// @param report the member's status, which has a problem unless the outcome is a success
    record Status(Rehearsal outcome, MemberReport report) {}

    /// A login that returns how the server differs from the expected one, or null.
    interface Login {
        @Nullable String run(ExpectedServer server) throws SQLException;
    }

    /// Requests a member's status. The relay treats a response from another member as no response.
    ///
    /// @param cached whether to accept a cached status, which saves a standby an HA cycle and a
    ///   read of the DCS
    Status status(Peer peer, boolean cached) throws InterruptedException {
        String path = cached ? "/patroni?cached=true" : "/patroni";
        MemberRelay.Reply reply =
                relay.forward(peer, "GET", path, null, Deadline.after(time, TIMEOUT));
        if (reply instanceof MemberRelay.Reply.Answered(int code, _, String text) && code == 200) {
            MemberReport report = MemberReport.parse(text);
            String problem = report.problem();
            return new Status(
                    problem == null ? Rehearsal.OK : Result.WRONG_SERVER.because(problem), report);
        }
        Rehearsal failure = failure(reply);
        return new Status(failure, MemberReport.unreachable(failure.error()));
    }

    /// Tests whether a member would authorize a failsafe request, by sending an empty JSON object.
    /// Tamada and Patroni authorize the request first, and then reject the body with 400. Patroni
    /// responds with 502 while its failsafe mode is off.
    Rehearsal failsafe(Peer peer, List<String> methods) throws InterruptedException {
        for (String method : methods) {
            MemberRelay.Reply reply =
                    relay.forward(peer, method, "/failsafe", "{}", Deadline.after(time, TIMEOUT));
            if (!(reply instanceof MemberRelay.Reply.Answered(int code, _, _)
                    && (code == 400 || code == 502))) {
                return failure(reply);
            }
        }
        return Rehearsal.OK;
    }

    private static Rehearsal failure(MemberRelay.Reply reply) {
        return switch (reply) {
            case MemberRelay.Reply.NoMemberResponse(String problem) ->
                    Result.UNREACHABLE.because(problem);
            case MemberRelay.Reply.Answered(int code, _, String text) ->
                    (code == 401 || code == 403 ? Result.REFUSED : Result.UNREACHABLE)
                            .because(code + " " + text.lines().findFirst().orElse(""));
        };
    }

    /// Whether a member's server accepts a TCP connection. Nothing is sent over it.
    static boolean acceptsConnections(MemberStatus member) {
        ServerAddress address = ServerAddress.ofUrl(String.valueOf(member.connUrl()));
        if (address == null) {
            return false;
        }
        try (Socket socket = new Socket(Proxy.NO_PROXY)) {
            socket.connect(
                    new InetSocketAddress(address.host(), address.firstPort()),
                    (int) TIMEOUT.toMillis());
            return true;
        } catch (IOException _) {
            return false;
        }
    }

    /// Tries a login. The result stays pending if the server is starting or has no free connection,
    /// or if a program cannot be run.
    static Rehearsal login(Login login, ExpectedServer server) {
        try {
            String difference = login.run(server);
            return difference == null
                    ? Rehearsal.OK
                    : Result.WRONG_SERVER.because("the server there " + difference);
        } catch (SQLException e) {
            if (LoginRehearsal.isRefusal(e)) {
                return Result.REFUSED.because(Sql.problem(e));
            }
            return LoginRehearsal.isUnreachable(e)
                    ? Result.UNREACHABLE.because(Sql.problem(e))
                    : Rehearsal.PENDING;
        }
    }
}
