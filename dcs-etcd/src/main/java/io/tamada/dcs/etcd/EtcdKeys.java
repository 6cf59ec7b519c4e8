package io.tamada.dcs.etcd;

import com.google.protobuf.ByteString;
import io.etcd.jetcd.api.KeyValue;
import io.etcd.jetcd.api.RangeRequest;
import io.tamada.dcs.KeyPaths;
import io.tamada.dcs.KeyValueStore.Entry;
import io.tamada.ha.dcs.DcsKey;
import io.tamada.ha.model.Revision;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Maps a cluster's keys to and from etcd keys and values.
record EtcdKeys(KeyPaths paths) {

    /// The lease ID of a key without a lease.
    static final long NO_LEASE = 0;

    ByteString absolute(String key) {
        return Bytes.of(paths.absolute(key));
    }

    /// The start of the cluster's key range.
    ByteString first() {
        return Bytes.of(paths.prefix());
    }

    /// The end of the cluster's key range, exclusive.
    ByteString end() {
        return Bytes.prefixEnd(paths.prefix());
    }

    /// Returns range requests that cover only the keys that members write, and no other keys below
    /// the prefix.
    List<RangeRequest> ownKeyRequests() {
        String members = paths.absolute(KeyPaths.MEMBERS);
        Stream<String> single = Stream.of(DcsKey.Single.values()).map(KeyPaths::key);
        return Stream.concat(
                        Stream.concat(single, Stream.of(KeyPaths.LEGACY_OPTIME))
                                .map(key -> RangeRequest.newBuilder().setKey(absolute(key))),
                        Stream.of(
                                RangeRequest.newBuilder()
                                        .setKey(Bytes.of(members))
                                        .setRangeEnd(Bytes.prefixEnd(members))))
                .map(RangeRequest.Builder::build)
                .toList();
    }

    /// Returns the relative key, or null if the key does not belong to the cluster.
    @Nullable String relative(KeyValue found) {
        return paths.relative(found.getKey().toStringUtf8());
    }

    List<Entry> entries(Collection<KeyValue> found) {
        return found.stream().map(this::entry).filter(Objects::nonNull).toList();
    }

    /// Converts a key to an entry. Returns null for a key that no member writes.
    @Nullable Entry entry(KeyValue found) {
        String key = relative(found);
        return key == null || (KeyPaths.parse(key) == null && !key.equals(KeyPaths.LEGACY_OPTIME))
                ? null
                : new Entry(
                        key,
                        found.getValue().toStringUtf8(),
                        Revision.of(found.getModRevision()),
                        found.getLease() == NO_LEASE ? null : Long.toString(found.getLease()));
    }
}
