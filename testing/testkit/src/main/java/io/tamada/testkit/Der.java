package io.tamada.testkit;

import java.io.ByteArrayOutputStream;
import java.util.HexFormat;

/// Encodes ASN.1 values in DER. The JDK reads certificates, but has no API that writes them.
final class Der {

    private Der() {}

    static byte[] sequence(byte[]... elements) {
        return value(0x30, elements);
    }

    static byte[] octetString(byte[] content) {
        return value(0x04, content);
    }

    /// @param hex the encoded arcs
    static byte[] objectIdentifier(String hex) {
        return value(0x06, HexFormat.of().parseHex(hex));
    }

    /// @param parts the content, less than 64 KiB in total
    static byte[] value(int tag, byte[]... parts) {
        ByteArrayOutputStream content = new ByteArrayOutputStream();
        for (byte[] part : parts) {
            content.writeBytes(part);
        }
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        out.write(tag);
        // Strict parsers, such as etcd's, accept only the shortest form of a length.
        if (content.size() > 0xff) {
            out.write(0x82);
            out.write(content.size() >> 8);
        } else if (content.size() > 0x7f) {
            out.write(0x81);
        }
        out.write(content.size());
        out.writeBytes(content.toByteArray());
        return out.toByteArray();
    }
}
