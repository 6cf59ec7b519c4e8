package io.tamada.jdbc.internal;

import java.io.ByteArrayInputStream;
import java.io.FileInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.security.cert.CertificateFactory;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.net.ssl.KeyManager;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;
import javax.net.ssl.TrustManagerFactory;
import org.jspecify.annotations.Nullable;

/// TLS settings in PEM files. Without files, the JVM's default context applies.
///
/// @param key null if it is in the certificate's file
record PemTls(@Nullable String rootCert, @Nullable String cert, @Nullable String key)
        implements ApiTls {

    private static final int BYTES_MAX = 4_000_000;

    @Override
    public SSLContext load() throws IOException {
        try {
            if (rootCert == null && cert == null) {
                return SSLContext.getDefault();
            }
            SSLContext context = SSLContext.getInstance("TLS");
            context.init(
                    cert == null ? null : keys(cert, key == null ? cert : key),
                    rootCert == null ? null : trust(rootCert),
                    null);
            return context;
        } catch (GeneralSecurityException | IllegalArgumentException e) {
            throw new IOException(e.getMessage(), e);
        }
    }

    private static TrustManager[] trust(String file) throws IOException, GeneralSecurityException {
        KeyStore store = emptyStore();
        for (Certificate certificate : certificates(file)) {
            store.setCertificateEntry("ca" + store.size(), certificate);
        }
        TrustManagerFactory factory =
                TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
        factory.init(store);
        return factory.getTrustManagers();
    }

    private static KeyManager[] keys(String certFile, String keyFile)
            throws IOException, GeneralSecurityException {
        Certificate[] chain = certificates(certFile).toArray(new Certificate[0]);
        PKCS8EncodedKeySpec encoded =
                new PKCS8EncodedKeySpec(blocks(keyFile, "PRIVATE KEY").get(0));
        KeyFactory keys = KeyFactory.getInstance(chain[0].getPublicKey().getAlgorithm());
        // The store exists only in memory, but requires a password.
        char[] password = {'-'};
        KeyStore store = emptyStore();
        store.setKeyEntry("client", keys.generatePrivate(encoded), password, chain);
        KeyManagerFactory factory =
                KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
        factory.init(store, password);
        return factory.getKeyManagers();
    }

    private static KeyStore emptyStore() throws IOException, GeneralSecurityException {
        KeyStore store = KeyStore.getInstance("PKCS12");
        store.load(null, null);
        return store;
    }

    private static List<Certificate> certificates(String file)
            throws IOException, GeneralSecurityException {
        CertificateFactory factory = CertificateFactory.getInstance("X.509");
        List<Certificate> found = new ArrayList<>();
        for (byte[] block : blocks(file, "CERTIFICATE")) {
            found.add(factory.generateCertificate(new ByteArrayInputStream(block)));
        }
        return found;
    }

    private static List<byte[]> blocks(String file, String label) throws IOException {
        String begin = "-----BEGIN " + label + "-----";
        List<byte[]> found = new ArrayList<>();
        try (InputStream in = new FileInputStream(file)) {
            byte[] bytes = in.readNBytes(BYTES_MAX + 1);
            if (bytes.length > BYTES_MAX) {
                throw new IOException(file + " is too large; the limit is " + BYTES_MAX + " bytes");
            }
            Matcher block =
                    Pattern.compile(begin + "([^-]+)")
                            .matcher(new String(bytes, StandardCharsets.ISO_8859_1));
            while (block.find()) {
                found.add(Base64.getMimeDecoder().decode(block.group(1)));
            }
        }
        if (found.isEmpty()) {
            throw new IOException(file + " has no block that starts with " + begin);
        }
        return found;
    }
}
