package io.tamada.io.tls;

import io.tamada.io.host.CertificateScope;
import io.tamada.io.host.CertificateScope.Purpose;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// Finds the purposes and host names that a renewed certificate has lost.
///
/// A certificate is checked against the configuration when the configuration is read. A renewal
/// does not read it, so the new certificate is compared with the previous one instead. Not
/// thread-safe.
final class RenewalCheck {

    private final List<Path> files;
    private final Map<Path, CertificateScope> previous = new HashMap<>();

    /// Remembers the certificates that are in the files now.
    RenewalCheck(List<Path> files) {
        this.files = files;
        var _ = losses();
    }

    /// Returns a warning for each loss since the last call.
    List<String> losses() {
        List<String> found = new ArrayList<>();
        for (Path file : files) {
            CertificateScope now = PemFiles.scope(file).orElse(null);
            if (now != null) {
                CertificateScope before = previous.put(file, now);
                // Do not compare CA certificates: the first entry of a CA file can change
                // harmlessly.
                if (before != null && !isAuthority(before)) {
                    compare(file, before, now, found);
                }
            }
        }
        return found;
    }

    private static boolean isAuthority(CertificateScope scope) {
        return scope.certificate().getBasicConstraints() >= 0 && scope.hosts().isEmpty();
    }

    private static void compare(
            Path file, CertificateScope before, CertificateScope now, List<String> found) {
        for (Purpose purpose : Purpose.values()) {
            if (before.allows(purpose) && !now.allows(purpose)) {
                found.add(
                        loss(
                                file,
                                "the extended key usage " + purpose,
                                "in which it is the %s certificate"
                                        .formatted(
                                                purpose == Purpose.CLIENT ? "client" : "server")));
            }
        }
        List<String> hosts = before.hosts().stream().filter(host -> !now.covers(host)).toList();
        if (!hosts.isEmpty()) {
            found.add(
                    loss(
                            file,
                            "the alternative name " + String.join(", ", hosts),
                            "that verify such a name"));
        }
    }

    private static String loss(Path file, String lack, String connections) {
        return "the new certificate in %s lacks %s, which the previous one had, so new connections %s will fail; if there are any, reissue the certificate"
                .formatted(file, lack, connections);
    }
}
