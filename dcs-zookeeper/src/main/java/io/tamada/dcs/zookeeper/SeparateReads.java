package io.tamada.dcs.zookeeper;

import io.tamada.ha.time.Deadline;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.zookeeper.KeeperException.Code;
import org.apache.zookeeper.Op;
import org.apache.zookeeper.OpResult;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.data.Stat;
import org.jspecify.annotations.Nullable;

/// Reads several nodes consistently on ZooKeeper 3.4, which cannot put reads into a `multi`. All
/// nodes are read twice in one round trip. If both passes agree, the nodes had that state at the
/// moment between them. The base node is read too, because its `Stat` reveals a key that was
/// created and deleted in the meantime.
final class SeparateReads {
    private record Read(Code code, OpResult result, @Nullable Stat stat) {}

    private SeparateReads() {}

    /// Repeats the reads while the nodes change, until the deadline.
    static CompletableFuture<ZooKeeperReply> send(
            ZooKeeper connection, String base, List<Op> reads, Deadline by) {
        List<Op> pass =
                reads.size() == 1
                        ? reads
                        : Stream.concat(Stream.of(Op.getData(base)), reads.stream()).toList();
        List<CompletableFuture<Read>> first = send(connection, pass);
        List<CompletableFuture<Read>> second =
                reads.size() == 1 ? first : send(connection, pass.reversed()).reversed();
        return CompletableFuture.allOf(
                        Stream.concat(first.stream(), second.stream())
                                .toArray(CompletableFuture<?>[]::new))
                .thenCompose(_ -> {
                    List<Read> seen = second.stream().map(CompletableFuture::join).toList();
                    ZooKeeperReply answer =
                            answer(seen.subList(seen.size() - reads.size(), seen.size()));
                    if (answer.results() == null
                            || IntStream.range(0, seen.size())
                                    .allMatch(i ->
                                            Objects.equals(
                                                    first.get(i).join().stat(),
                                                    seen.get(i).stat()))) {
                        return CompletableFuture.completedFuture(answer);
                    }
                    return by.hasPassed()
                            ? CompletableFuture.completedFuture(ZooKeeperReply.timedOut())
                            : send(connection, base, reads, by);
                });
    }

    /// Combines the reads into the result that a `multi` would return, with the code of the first
    /// read that failed.
    private static ZooKeeperReply answer(List<Read> reads) {
        for (Read read : reads) {
            if (!Set.of(Code.OK, Code.NONODE, Code.NOAUTH).contains(read.code())) {
                return ZooKeeperReply.of(read.code().intValue(), null);
            }
        }
        Code code =
                reads.stream()
                        .map(Read::code)
                        .filter(each -> each != Code.OK)
                        .findFirst()
                        .orElse(Code.OK);
        return ZooKeeperReply.of(code.intValue(), reads.stream().map(Read::result).toList());
    }

    private static List<CompletableFuture<Read>> send(ZooKeeper connection, List<Op> reads) {
        List<CompletableFuture<Read>> sent = new ArrayList<>();
        for (Op read : reads) {
            CompletableFuture<Read> done = new CompletableFuture<>();
            if (read.getType() == ZooDefs.OpCode.getChildren) {
                connection.getChildren(
                        read.getPath(),
                        false,
                        (code, _, _, names, stat) ->
                                done.complete(
                                        read(code, new OpResult.GetChildrenResult(names), stat)),
                        null);
            } else {
                connection.getData(
                        read.getPath(),
                        false,
                        (code, _, _, data, stat) ->
                                done.complete(
                                        read(code, new OpResult.GetDataResult(data, stat), stat)),
                        null);
            }
            sent.add(done);
        }
        return sent;
    }

    private static Read read(int number, OpResult result, @Nullable Stat stat) {
        Code code = Objects.requireNonNullElse(Code.get(number), Code.SYSTEMERROR);
        return new Read(code, code == Code.OK ? result : new OpResult.ErrorResult(number), stat);
    }
}
