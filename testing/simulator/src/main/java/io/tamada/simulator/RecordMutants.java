package io.tamada.simulator;

import io.tamada.ha.model.Lsn;
import io.tamada.ha.model.MemberName;
import io.tamada.ha.model.Peer;
import io.tamada.ha.model.PeerAnswer;
import io.tamada.ha.model.internal.ClusterRecord;
import io.tamada.ha.port.PeerClient;
import io.tamada.ha.port.PostgresControl;
import io.tamada.ha.port.internal.ForwardingPostgresControl;
import io.tamada.ha.port.internal.RecordStorage;
import io.tamada.ha.time.Deadline;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Engines that miss a DCS or a disk that has gone back in time.
final class RecordMutants {

    private RecordMutants() {}

    static List<Variant> all() {
        return List.of(new Unsaved(), new Unshared(), new Unread());
    }

    private record Unsaved() implements Variant {
        @Override
        public String name() {
            return "record-unsaved";
        }

        @Override
        public String sentence() {
            return "what a member knows of the cluster ends with its agent";
        }

        @Override
        public RecordStorage records(RecordStorage disk) {
            return RecordStorage.NONE;
        }
    }

    private record Unshared() implements Variant {
        @Override
        public String name() {
            return "record-unshared";
        }

        @Override
        public String sentence() {
            return "a member relies on its own record, however old that is";
        }

        @Override
        public PeerClient peers(PeerClient peers) {
            return new WithoutRecords(peers);
        }
    }

    private record WithoutRecords(PeerClient peers) implements PeerClient {
        @Override
        public Map<MemberName, ClusterRecord> records(Collection<Peer> asked, Deadline by) {
            Map<MemberName, ClusterRecord> empty = new TreeMap<>();
            asked.forEach(peer -> empty.put(peer.name(), ClusterRecord.NONE));
            return empty;
        }

        @Override
        public Map<MemberName, PeerAnswer> ask(Collection<Peer> asked, Deadline by)
                throws InterruptedException {
            return peers.ask(asked, by);
        }

        @Override
        public Map<MemberName, Consent> failsafe(
                FailsafePing ping, Collection<Peer> asked, Deadline by)
                throws InterruptedException {
            return peers.failsafe(ping, asked, by);
        }

        @Override
        public Map<MemberName, Consent> votes(
                Candidacy candidacy, Collection<Peer> asked, Deadline by)
                throws InterruptedException {
            return peers.votes(candidacy, asked, by);
        }

        @Override
        public boolean isAlive(Peer peer, Deadline by) throws InterruptedException {
            return peers.isAlive(peer, by);
        }

        @Override
        public void close() {
            peers.close();
        }
    }

    private record Unread() implements Variant {
        @Override
        public String name() {
            return "wal-end-unread";
        }

        @Override
        public String sentence() {
            return "a primary whose disk was rolled back recovers as after a crash";
        }

        @Override
        public PostgresControl postgres(PostgresControl server) {
            return new ForwardingPostgresControl(server) {
                @Override
                public @Nullable Lsn endOfWal(Deadline by) {
                    return null;
                }
            };
        }
    }
}
