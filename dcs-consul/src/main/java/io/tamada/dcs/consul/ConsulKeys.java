package io.tamada.dcs.consul;

import io.tamada.dcs.KeyPaths;
import io.tamada.dcs.KeyValueStore.Entry;
import io.tamada.ha.model.Revision;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.kiwiproject.consul.model.kv.Value;

/// Maps a cluster's keys to Consul keys, which have no leading slash.
record ConsulKeys(KeyPaths paths) {

    String path(String key) {
        return paths.absolute(key).substring(1);
    }

    /// The prefix of all keys.
    String prefix() {
        return paths.prefix().substring(1);
    }

    /// Returns the entries of a read, or null if it failed. A 404 means a missing key; for a tree
    /// it can also mean that the token cannot read any key.
    @Nullable List<Entry> entries(int status, @Nullable List<Value> values) {
        if (status == 404) {
            return List.of();
        }
        if (status != 200 || values == null) {
            return null;
        }
        try {
            return values.stream().flatMap(value -> entry(value).stream()).toList();
        } catch (IllegalArgumentException _) {
            // One of the values is not valid Base64.
            return null;
        }
    }

    private Optional<Entry> entry(Value value) {
        return Optional.ofNullable(paths.relative("/" + value.getKey()))
                .map(key ->
                        new Entry(
                                key,
                                value.getValueAsString(StandardCharsets.UTF_8).orElse(""),
                                Revision.of(value.getModifyIndex()),
                                value.getSession().orElse(null)));
    }
}
