package io.tamada.dcs.zookeeper;

import io.tamada.ha.time.Deadline;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import org.apache.zookeeper.KeeperException.Code;
import org.apache.zookeeper.Op;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.data.ACL;
import org.apache.zookeeper.data.Stat;

/// Sends requests over a connection, and waits for each until its deadline.
final class Calls {

    private Calls() {}

    /// Executes the operations atomically. Reads see one consistent state.
    static ZooKeeperReply multi(ZooKeeper connection, List<Op> operations, Deadline by)
            throws InterruptedException {
        if (!connection.getState().isConnected()) {
            return ZooKeeperReply.unsent();
        }
        return awaitReply(send(connection, operations), by);
    }

    private static CompletableFuture<ZooKeeperReply> send(
            ZooKeeper connection, List<Op> operations) {
        CompletableFuture<ZooKeeperReply> answer = new CompletableFuture<>();
        connection.multi(
                operations,
                (code, _, _, results) -> answer.complete(ZooKeeperReply.of(code, results)),
                null);
        return answer;
    }

    /// Reads a state that includes all earlier writes, whichever server accepted them.
    ///
    /// @param inOneRequest needs ZooKeeper 3.6; an older server closes the connection
    static ZooKeeperReply read(
            ZooKeeper connection, String base, List<Op> reads, boolean inOneRequest, Deadline by)
            throws InterruptedException {
        if (!connection.getState().isConnected()) {
            return ZooKeeperReply.unsent();
        }
        CompletableFuture<ZooKeeperReply> synced = new CompletableFuture<>();
        connection.sync(base, (code, _, _) -> synced.complete(ZooKeeperReply.of(code, null)), null);
        CompletableFuture<ZooKeeperReply> answer =
                inOneRequest
                        ? send(connection, reads)
                        : SeparateReads.send(connection, base, reads, by);
        ZooKeeperReply first = awaitReply(synced, by);
        return first.code() == Code.OK ? awaitReply(answer, by) : first;
    }

    /// Reads the ACL of a node.
    ///
    /// @param read receives the ACL if the read succeeds
    static ZooKeeperReply acl(
            ZooKeeper connection, String path, Consumer<AclReply> read, Deadline by)
            throws InterruptedException {
        if (!connection.getState().isConnected()) {
            return ZooKeeperReply.unsent();
        }
        CompletableFuture<ZooKeeperReply> answer = new CompletableFuture<>();
        connection.sync(path, (_, _, _) -> {}, null);
        connection.getACL(
                path,
                new Stat(),
                (code, _, _, acl, stat) -> {
                    ZooKeeperReply result = ZooKeeperReply.of(code, null);
                    if (result.isOk()) {
                        read.accept(new AclReply(result, acl, stat.getAversion()));
                    }
                    answer.complete(result);
                },
                null);
        return awaitReply(answer, by);
    }

    static ZooKeeperReply setAcl(
            ZooKeeper connection, String path, List<ACL> acl, int version, Deadline by)
            throws InterruptedException {
        if (!connection.getState().isConnected()) {
            return ZooKeeperReply.unsent();
        }
        CompletableFuture<ZooKeeperReply> answer = new CompletableFuture<>();
        connection.setACL(
                path,
                acl,
                version,
                (code, _, _, _) -> answer.complete(ZooKeeperReply.of(code, null)),
                null);
        return awaitReply(answer, by);
    }

    private static ZooKeeperReply awaitReply(CompletableFuture<ZooKeeperReply> answer, Deadline by)
            throws InterruptedException {
        try {
            return answer.get(by.remaining().toNanos(), TimeUnit.NANOSECONDS);
        } catch (TimeoutException _) {
            return ZooKeeperReply.timedOut();
        } catch (ExecutionException e) {
            throw new IllegalStateException(
                    "unexpected failure while waiting for a ZooKeeper response", e);
        }
    }
}
