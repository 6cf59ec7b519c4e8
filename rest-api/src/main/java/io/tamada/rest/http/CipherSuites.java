package io.tamada.rest.http;

import io.tamada.io.tls.TlsManagers;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// Evaluates an OpenSSL cipher list over the cipher suites that Java supports.
public final class CipherSuites {

    /// Groups and suites that OpenSSL supports and Java does not.
    private static final Pattern UNSUPPORTED =
            Pattern.compile(
                    "k?RSA(\\+.*)?|MEDIUM|AESCCM8?|(ARIA|CAMELLIA)\\w*"
                            + "|([A-Z0-9]+-)++(SHA\\d*|MD5|CCM8?|POLY1305)");

    private CipherSuites() {}

    /// Returns the Java names of the suites that a list selects, in list order. As in OpenSSL, the
    /// TLS 1.3 suites remain enabled unless the list names some of them.
    ///
    /// @param text rules separated by colons, commas or spaces. A rule is a suite, a group, or
    ///   groups joined by `+`; a leading `-` removes, `!` forbids, and `+` moves to the end.
    /// @return empty if the list would also select nothing in OpenSSL
    public static List<String> selected(String text) {
        List<String> available =
                Arrays.stream(supported()).filter(suite -> !suite.endsWith("_SCSV")).toList();
        List<String> rules = Stream.of(text.split("[:,;\\s]+")).filter(r -> !r.isEmpty()).toList();
        List<String> chosen = evaluate(rules, available);
        boolean nothing =
                chosen.isEmpty() && rules.stream().noneMatch(UNSUPPORTED.asMatchPredicate());
        return nothing || chosen.stream().anyMatch(CipherSuites::isOfTls13)
                ? chosen
                : Stream.concat(available.stream().filter(CipherSuites::isOfTls13), chosen.stream())
                        .toList();
    }

    /// Returns the cipher suites that the listener can use. They are not taken from the default
    /// context, which an application can replace.
    private static String[] supported() {
        try {
            return TlsManagers.context(null, TlsManagers.lenient(null))
                    .getSupportedSSLParameters()
                    .getCipherSuites();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /// Returns whether a selection contains only TLS 1.3 suites.
    public static boolean excludeTls12(List<String> selected) {
        return !selected.isEmpty() && selected.stream().allMatch(CipherSuites::isOfTls13);
    }

    private static List<String> evaluate(List<String> rules, List<String> available) {
        List<String> chosen = new ArrayList<>();
        Set<String> forbidden = new HashSet<>();
        for (String rule : rules) {
            // The SECLEVEL rule is ignored: Java's security policy sets the minimum.
            String[] parts = rule.split("@", -1);
            List<String> words = List.of(parts[0].replaceFirst("^[-+!]", "").split("\\+", -1));
            List<String> matching =
                    available.stream().filter(suite -> names(suite).containsAll(words)).toList();
            switch (rule.charAt(0)) {
                case '!' -> forbidden.addAll(matching);
                case '-' -> chosen.removeAll(matching);
                case '+' -> chosen.sort(Comparator.comparing(matching::contains));
                default -> matching.stream().filter(s -> !chosen.contains(s)).forEach(chosen::add);
            }
            if (List.of(parts).contains("STRENGTH")) {
                chosen.sort(Comparator.comparing(suite -> suite.contains("_AES_128_")));
            }
        }
        chosen.removeAll(forbidden);
        return chosen;
    }

    /// The names of a suite, and of the groups that it belongs to.
    private static Set<String> names(String suite) {
        List<String> names = new ArrayList<>(List.of(suite, inOpenSsl(suite)));
        boolean aes = suite.contains("_AES_");
        if (isOfTls13(suite) || !(aes || suite.contains("_CHACHA20_"))) {
            return Set.copyOf(names);
        }
        String groups = "ALL DEFAULT PROFILE=SYSTEM HIGH";
        boolean ecdhe = suite.startsWith("TLS_ECDHE_");
        groups += ecdhe ? " kECDHE kEECDH ECDHE EECDH ECDH" : "";
        groups += suite.startsWith("TLS_DHE_") ? " kDHE kEDH DHE EDH DH" : "";
        groups += suite.startsWith("TLS_RSA_") ? " kRSA RSA" : "";
        groups += suite.contains("RSA_WITH_") ? " aRSA" : "";
        groups += suite.contains("_ECDSA_") ? " aECDSA ECDSA" : "";
        groups += suite.contains("_DSS_") ? " aDSS DSS" : "";
        groups += aes ? " FIPS AES AES" + (suite.contains("_128_") ? 128 : 256) : " CHACHA20";
        groups += suite.contains("_GCM_") ? " AESGCM" : "";
        // Only CBC suites have a separate MAC.
        String mac = suite.substring(suite.lastIndexOf('_') + 1);
        groups += suite.contains("_CBC_") ? " CBC " + mac : "";
        groups += !mac.equals("SHA") ? " TLSv1.2" : ecdhe ? " SHA1 TLSv1 TLSv1.0" : " SHA1 SSLv3";
        names.addAll(List.of(groups.split(" ")));
        return Set.copyOf(names);
    }

    private static boolean isOfTls13(String suite) {
        return suite.matches("TLS_(AES|CHACHA20)_.*");
    }

    /// Returns the OpenSSL name: `TLS_ECDHE_RSA_WITH_AES_256_GCM_SHA384` becomes
    /// `ECDHE-RSA-AES256-GCM-SHA384`. TLS 1.3 suites have the same name in both.
    private static String inOpenSsl(String suite) {
        return isOfTls13(suite)
                ? suite
                : suite.replaceFirst("^TLS_(RSA_WITH_)?", "")
                        .replace("_WITH_", "_")
                        .replace("AES_", "AES")
                        .replace("_CBC", "")
                        .replace("POLY1305_SHA256", "POLY1305")
                        .replace('_', '-');
    }
}
