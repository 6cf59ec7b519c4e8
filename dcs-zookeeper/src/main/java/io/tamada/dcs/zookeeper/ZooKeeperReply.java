package io.tamada.dcs.zookeeper;

import java.util.EnumSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.apache.zookeeper.KeeperException.Code;
import org.apache.zookeeper.OpResult;
import org.apache.zookeeper.data.Stat;
import org.jspecify.annotations.Nullable;

/// The result of a ZooKeeper request.
///
/// @param code the server's result code, or the reason why there is no response
/// @param results the results of the individual operations, if the server executed them
/// @param sent false if it is certain that no server received the request
/// @param disconnection why there was no connection, or why it ended
record ZooKeeperReply(
        Code code, @Nullable List<OpResult> results, boolean sent, String disconnection) {

    static final String NO_SERVER = "no ZooKeeper server is reachable";

    /// The permission errors. They are reported in preference to a missing node.
    private static final Set<Code> PERMISSION_ERRORS =
            EnumSet.of(Code.NOAUTH, Code.SESSIONCLOSEDREQUIRESASLAUTH);

    private ZooKeeperReply(Code code, @Nullable List<OpResult> results, boolean sent) {
        this(code, results, sent, sent ? "the connection was lost" : NO_SERVER);
    }

    /// Converts a result code of the library. The library also reports an expired session if the
    /// connection was closed locally during the request, so that code is treated as a lost
    /// connection. The next connection attempt shows the session's real state.
    static ZooKeeperReply of(int code, @Nullable List<OpResult> results) {
        return switch (Code.get(code)) {
            case null -> new ZooKeeperReply(Code.SYSTEMERROR, results, true);
            case SESSIONEXPIRED -> new ZooKeeperReply(Code.CONNECTIONLOSS, null, true);
            case Code known -> new ZooKeeperReply(known, results, true);
        };
    }

    /// The request timed out.
    static ZooKeeperReply timedOut() {
        return new ZooKeeperReply(Code.OPERATIONTIMEOUT, null, true);
    }

    /// The request was not sent because there was no connection.
    static ZooKeeperReply unsent() {
        return new ZooKeeperReply(Code.CONNECTIONLOSS, null, false);
    }

    /// The request was not sent, for the given reason.
    static ZooKeeperReply unsent(String reason) {
        return new ZooKeeperReply(Code.CONNECTIONLOSS, null, false, reason);
    }

    /// The request was not sent because the server rejected the login.
    static ZooKeeperReply rejected() {
        return new ZooKeeperReply(Code.AUTHFAILED, null, false);
    }

    /// Treats a moved session as a lost connection. This is for a connection whose session owns no
    /// keys.
    ZooKeeperReply withoutSession() {
        return code == Code.SESSIONMOVED
                ? new ZooKeeperReply(Code.CONNECTIONLOSS, null, sent)
                : this;
    }

    boolean isOk() {
        return code == Code.OK;
    }

    /// True if the server rejected the credentials, or their permissions do not suffice.
    boolean isDenial() {
        return cause() == Code.AUTHFAILED || PERMISSION_ERRORS.contains(cause());
    }

    /// True if it is unknown whether the request was applied.
    boolean isUnknown() {
        return sent
                && switch (code) {
                    case CONNECTIONLOSS, OPERATIONTIMEOUT, SYSTEMERROR, MARSHALLINGERROR -> true;
                    default -> false;
                };
    }

    /// The state of the node that operation `index` wrote.
    Stat writtenStat(int index) {
        return ((OpResult.SetDataResult) Objects.requireNonNull(results).get(index)).getStat();
    }

    String problem() {
        return switch (cause()) {
            case CONNECTIONLOSS -> disconnection;
            case OPERATIONTIMEOUT -> "request timed out";
            case AUTHFAILED -> "ZooKeeper rejected the credentials in zookeeper.auth_data";
            case NOAUTH ->
                    "permission denied: zookeeper.auth_data does not satisfy the ACL of the key";
            default -> "ZooKeeper returned " + cause();
        };
    }

    /// Returns the actual error. The overall code is that of the first failed operation, which in a
    /// read may only be a missing node.
    private Code cause() {
        if ((code != Code.OK && code != Code.NONODE) || results == null) {
            return code;
        }
        return results.stream()
                .filter(OpResult.ErrorResult.class::isInstance)
                .map(result -> Code.get(((OpResult.ErrorResult) result).getErr()))
                .filter(PERMISSION_ERRORS::contains)
                .findFirst()
                .orElse(code);
    }
}
