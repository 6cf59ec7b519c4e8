package io.tamada.io.tls;

import java.io.ByteArrayOutputStream;
import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.security.spec.InvalidKeySpecException;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;

/// One ASN.1 element in DER encoding. Supports only what private keys and revocation lists need.
@SuppressWarnings("ArrayRecordComponent") // never compared
record Der(int tag, byte[] content) {

    static final int INTEGER = 0x02;
    static final int OCTET_STRING = 0x04;
    static final int OID = 0x06;
    static final int SEQUENCE = 0x30;

    /// The first element of the bytes.
    static Der parse(byte[] bytes) throws InvalidKeySpecException {
        return next(ByteBuffer.wrap(bytes));
    }

    private static Der next(ByteBuffer in) throws InvalidKeySpecException {
        int tag = nextTag(in);
        ByteBuffer part = nextContent(in);
        byte[] content = new byte[part.remaining()];
        part.get(content);
        return new Der(tag, content);
    }

    /// Returns the tag of the next element without consuming it; -1 at the end.
    static int nextTag(ByteBuffer in) {
        return in.hasRemaining() ? Byte.toUnsignedInt(in.get(in.position())) : -1;
    }

    /// Consumes the next element, and returns its content without copying it.
    static ByteBuffer nextContent(ByteBuffer in) throws InvalidKeySpecException {
        if (in.remaining() < 2) {
            throw malformed();
        }
        in.position(in.position() + 1);
        int length = Byte.toUnsignedInt(in.get());
        if (length >= 0x80) {
            int digits = length - 0x80;
            if (digits == 0 || digits > 3 || digits > in.remaining()) {
                throw malformed();
            }
            length = 0;
            for (int i = 0; i < digits; i++) {
                length = (length << 8) | Byte.toUnsignedInt(in.get());
            }
        }
        if (length > in.remaining()) {
            throw malformed();
        }
        ByteBuffer content = in.slice(in.position(), length);
        in.position(in.position() + length);
        return content;
    }

    List<Der> children() throws InvalidKeySpecException {
        List<Der> children = new ArrayList<>();
        ByteBuffer in = ByteBuffer.wrap(content);
        while (in.hasRemaining()) {
            children.add(next(in));
        }
        return children;
    }

    /// The child at an index, which must have the given tag.
    Der child(int index, int expectedTag) throws InvalidKeySpecException {
        List<Der> children = children();
        if (index >= children.size() || children.get(index).tag != expectedTag) {
            throw malformed();
        }
        return children.get(index);
    }

    BigInteger unsigned() {
        return new BigInteger(1, content);
    }

    String hex() {
        return HexFormat.of().formatHex(content);
    }

    /// Encodes an element whose content is the concatenation of the parts.
    static byte[] encode(int tag, byte[]... parts) {
        ByteArrayOutputStream content = new ByteArrayOutputStream();
        for (byte[] part : parts) {
            content.writeBytes(part);
        }
        int length = content.size();
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        out.write(tag);
        if (length < 0x80) {
            out.write(length);
        } else {
            int digits = Integer.BYTES - Integer.numberOfLeadingZeros(length) / 8;
            out.write(0x80 + digits);
            for (int i = digits - 1; i >= 0; i--) {
                out.write(length >> (8 * i));
            }
        }
        out.writeBytes(content.toByteArray());
        return out.toByteArray();
    }

    private static InvalidKeySpecException malformed() {
        return new InvalidKeySpecException("invalid DER encoding");
    }
}
