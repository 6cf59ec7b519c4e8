package io.tamada.io.tls;

import java.io.IOException;
import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.security.spec.InvalidKeySpecException;
import java.util.ArrayList;
import java.util.List;
import javax.security.auth.x500.X500Principal;

/// Searches certificate revocation lists (RFC 5280, section 5.1) in their encoded form. The JDK's
/// parser keeps objects of many times the size of each entry, and a list can have 100,000.
public final class RevocationLists {

    private RevocationLists() {}

    /// Whether a list in this file, in PEM or DER, revokes a certificate. Like libpq, it skips a
    /// file that it cannot use. The method is synchronized, so that only one file is in memory.
    public static synchronized boolean isRevokedByFile(Path file, X509Certificate certificate) {
        for (ByteBuffer list : lists(file)) {
            try {
                while (list.hasRemaining()) {
                    if (revokes(list, certificate)) {
                        return true;
                    }
                }
            } catch (InvalidKeySpecException | IllegalArgumentException _) {
                // The other lists still apply.
            }
        }
        return false;
    }

    private static List<ByteBuffer> lists(Path file) {
        List<ByteBuffer> lists = new ArrayList<>();
        try {
            for (PemBlock block : PemBlock.readAll(file)) {
                if (block.label().equals("X509 CRL")) {
                    lists.add(ByteBuffer.wrap(block.bytes()));
                }
            }
            if (lists.isEmpty()) {
                lists.add(ByteBuffer.wrap(PemBlock.content(file)));
            }
        } catch (IOException | IllegalArgumentException _) {
            // What has been read still applies.
        }
        return lists;
    }

    /// Reads the next revocation list from the buffer, and returns whether it revokes the
    /// certificate.
    private static boolean revokes(ByteBuffer list, X509Certificate certificate)
            throws InvalidKeySpecException {
        ByteBuffer fields = Der.nextContent(Der.nextContent(list));
        if (Der.nextTag(fields) == Der.INTEGER) {
            var _ = Der.nextContent(fields); // version
        }
        var _ = Der.nextContent(fields); // signature algorithm
        int start = fields.position();
        var _ = Der.nextContent(fields);
        byte[] issuer = new byte[fields.position() - start];
        fields.get(start, issuer);
        if (!new X500Principal(issuer).equals(certificate.getIssuerX500Principal())) {
            return false;
        }
        // Skip the update times. Of the remaining fields, only the list of revoked certificates is
        // a sequence.
        while (fields.hasRemaining() && Der.nextTag(fields) != Der.SEQUENCE) {
            var _ = Der.nextContent(fields);
        }
        ByteBuffer entries = fields.hasRemaining() ? Der.nextContent(fields) : fields;
        while (entries.hasRemaining()) {
            ByteBuffer encoded = Der.nextContent(Der.nextContent(entries));
            byte[] serial = new byte[encoded.remaining()];
            encoded.get(serial);
            if (new BigInteger(serial).equals(certificate.getSerialNumber())) {
                return true;
            }
        }
        return false;
    }
}
