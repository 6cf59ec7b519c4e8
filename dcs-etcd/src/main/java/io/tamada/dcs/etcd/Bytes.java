package io.tamada.dcs.etcd;

import com.google.protobuf.ByteString;

/// Encodes keys and key ranges for etcd.
final class Bytes {

    private Bytes() {}

    static ByteString of(String key) {
        return ByteString.copyFromUtf8(key);
    }

    /// Returns the end of the range that covers a prefix. The prefix must not end in byte 255.
    static ByteString prefixEnd(String prefix) {
        byte[] bytes = of(prefix).toByteArray();
        bytes[bytes.length - 1]++;
        return ByteString.copyFrom(bytes);
    }
}
