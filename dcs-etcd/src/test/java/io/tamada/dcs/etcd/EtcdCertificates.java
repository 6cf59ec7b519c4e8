package io.tamada.dcs.etcd;

import io.tamada.testkit.Certificates;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;

/// Server and client certificates for mutual TLS, with a key in the traditional format that many
/// tools still write.
record EtcdCertificates(
        Certificates authority, Certificates strangers, Certificates.Signed client, Path key) {

    static EtcdCertificates in(Path folder) throws IOException, InterruptedException {
        Certificates authority = Certificates.authority(folder.resolve("authority"));
        return new EtcdCertificates(
                authority,
                Certificates.authority(folder.resolve("strangers")),
                authority.signRsa("client", "127.0.0.1"),
                authority.oldRsaKey("client"));
    }

    /// Arguments of the server.
    String[] server() throws IOException, InterruptedException {
        Certificates.Signed shown = authority.sign("server", "127.0.0.1");
        return new String[] {
            "--cert-file=" + shown.certificate(),
            "--key-file=" + shown.key(),
            "--client-cert-auth=true",
            "--trusted-ca-file=" + authority.ca()
        };
    }

    /// The section of a client that shows no certificate.
    Map<String, Object> nobody() {
        return Map.of("protocol", "https", "cacert", authority.ca().toString());
    }

    /// The section of a client that shows one.
    ///
    /// @param trusted who has to have signed the server's
    Map<String, Object> trusting(Path trusted) {
        Map<String, Object> section = new HashMap<>(nobody());
        section.put("cacert", trusted.toString());
        section.put("cert", client.certificate().toString());
        section.put("key", key.toString());
        return section;
    }
}
