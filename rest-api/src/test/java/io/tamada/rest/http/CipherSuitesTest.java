package io.tamada.rest.http;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class CipherSuitesTest {

    private static List<String> tls12(String list) {
        return CipherSuites.selected(list).stream().filter(s -> s.contains("_WITH_")).toList();
    }

    @Tag("integration")
    @ParameterizedTest
    @ValueSource(
            strings = {
                "HIGH:!aNULL",
                "DEFAULT:!SHA1:!DSS",
                "ALL:-ECDH:ECDSA+AES256",
                "EECDH+AESGCM:EDH+AESGCM:!AES128",
                "ECDHE+CHACHA20 DHE+aRSA+SHA256,kEECDH+SHA384",
                "HIGH:MEDIUM:+3DES:!aNULL:!MD5:!RC4:!RSA:@STRENGTH",
                "TLSv1.2:!CHACHA20",
                "HIGH:!SSLv3:!TLSv1",
                "ALL:!CBC",
                "ALL:!DH:AES",
                "FIPS:!SHA",
                "ECDHE-RSA-AES128-GCM-SHA256:DHE-RSA-AES256-SHA:ECDHE-ECDSA-CHACHA20-POLY1305"
            })
    void a_list_selects_what_it_selects_in_open_ssl(String list)
            throws IOException, InterruptedException {
        Process openssl = new ProcessBuilder("openssl", "ciphers", "-stdname", list).start();
        List<String> expected =
                new String(openssl.getInputStream().readAllBytes(), StandardCharsets.US_ASCII)
                        .lines()
                        .map(line -> line.split(" ", 2)[0])
                        .filter(tls12("ALL")::contains)
                        .toList();

        assertThat(openssl.waitFor()).isZero();
        assertThat(tls12(list)).isNotEmpty().containsExactlyInAnyOrderElementsOf(expected);
    }

    @Test
    void rules_order_the_suites() {
        String small = "TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256";
        String large = "TLS_ECDHE_RSA_WITH_AES_256_GCM_SHA384";
        String both = small + ":" + large;

        assertThat(tls12(both)).containsExactly(small, large);
        assertThat(tls12(both + ":+AES128")).containsExactly(large, small);
        assertThat(tls12(both + ":@STRENGTH")).containsExactly(large, small);
    }

    @Test
    void suites_that_java_lacks_leave_tls_13_and_nonsense_leaves_nothing() {
        assertThat(CipherSuites.excludeTls12(CipherSuites.selected("CAMELLIA256-SHA"))).isTrue();
        assertThat(CipherSuites.selected("strong")).isEmpty();
    }
}
