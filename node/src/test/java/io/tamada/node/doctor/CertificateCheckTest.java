package io.tamada.node.doctor;

import static java.nio.file.StandardCopyOption.REPLACE_EXISTING;
import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.configuration.ConfigurationReader;
import io.tamada.ha.dcs.DcsProviders;
import io.tamada.ha.time.SystemTime;
import io.tamada.testkit.Certificates;
import io.tamada.testkit.internal.ManualTime;
import io.tamada.testkit.internal.ShelfConfiguration;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class CertificateCheckTest {
    private static final String RAFT = "raft: {self_addr: '127.0.0.1:2'}";

    private final ManualTime time = new ManualTime();
    private final CertificateCheck check = new CertificateCheck();

    @TempDir private Path directory;
    private Certificates authority;
    private Certificates.Signed valid;
    private Certificates.Signed expired;

    @BeforeEach
    void sign() throws Exception {
        authority = Certificates.authority(directory.resolve("tls"));
        valid = authority.sign("valid", "127.0.0.1");
        expired = authority.signExpired("expired");
        time.setWall(new SystemTime().wall());
    }

    private List<String> alarms(String yaml) {
        String text =
                yaml.replace("LISTEN", "listen: '127.0.0.1:1'")
                        .replace("VALID", valid.both().toString())
                        .replace("EXPIRED", expired.both().toString());
        time.advance(Duration.ofMinutes(1));
        return check
                .run(
                        DiagnosticContext.of(
                                new ConfigurationReader(
                                                ShelfConfiguration.write(directory, text),
                                                Map.of(),
                                                DcsProviders.visibleTo(getClass().getClassLoader()))
                                        .read(),
                                time))
                .stream()
                .map(problem ->
                        problem.severity() + " " + problem.code().id() + ": " + problem.text())
                .toList();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                RAFT + "\nrestapi: {LISTEN, certfile: EXPIRED}",
                RAFT + "\nrestapi: {LISTEN, certfile: EXPIRED, cafile: VALID}",
                RAFT + "\nrestapi: {LISTEN, certfile: EXPIRED}\nctl: {verify_peers: chain}",
                RAFT
                        + "\nrestapi: {LISTEN, certfile: VALID, cafile: VALID, verify_client: required}\nctl: {certfile: EXPIRED, verify_peers: none}",
                "restapi: {LISTEN, certfile: EXPIRED}\netcd3: {host: '127.0.0.1:2', protocol: https, cert: EXPIRED, key: EXPIRED}",
                RAFT + "\nrestapi: {LISTEN, certfile: VALID, cafile: EXPIRED}",
                RAFT + "\nrestapi: {LISTEN, certfile: VALID}\nctl: {certfile: EXPIRED}",
                RAFT + "\nrestapi: {LISTEN, certfile: VALID}\nctl: {cacert: EXPIRED}",
                RAFT + "\nrestapi: {LISTEN, certfile: EXPIRED}\nctl: {certfile: EXPIRED}",
                "restapi: {LISTEN}\nraft: {self_addr: '127.0.0.1:2', certfile: EXPIRED, keyfile: EXPIRED, cafile: VALID}",
                "restapi: {LISTEN}\nraft: {self_addr: '127.0.0.1:2', certfile: VALID, keyfile: VALID, cafile: EXPIRED}",
                "restapi: {LISTEN}\netcd3: {host: '127.0.0.1:2', protocol: https, cert: EXPIRED, key: EXPIRED}",
                "restapi: {LISTEN}\netcd3: {host: '127.0.0.1:2', protocol: https, cacert: EXPIRED}"
            })
    void an_expired_certificate_is_reported_once(String yaml) {
        assertThat(alarms(yaml))
                .singleElement()
                .asString()
                .contains("CRITICAL certificate_expired", expired.both().toString());
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                RAFT + "\nrestapi: {LISTEN, certfile: EXPIRED}\nctl: {insecure: true}",
                RAFT
                        + "\nrestapi: {LISTEN, certfile: EXPIRED, cafile: EXPIRED}\nctl: {insecure: true}"
            })
    void an_expired_certificate_that_the_members_do_not_verify_is_a_note(String yaml) {
        assertThat(alarms(yaml))
                .singleElement()
                .asString()
                .contains("NOTE certificate_expired", expired.both().toString());
    }

    @Test
    void the_coming_expiry_of_a_self_signed_certificate_that_nobody_trusts_is_a_note() {
        // The certificate is valid for ten days.
        time.setWall(new SystemTime().wall().plus(Duration.ofDays(9).plusHours(6)));

        assertThat(alarms(RAFT + "\nrestapi: {LISTEN, certfile: " + authority.ca() + "}"))
                .singleElement()
                .asString()
                .startsWith("NOTE certificate_expiring");
    }

    @Test
    void only_the_expiry_of_the_ca_in_use_is_reported() throws Exception {
        Path newer = Certificates.authority(directory.resolve("newer")).ca();
        Path bundle = directory.resolve("bundle.crt");
        Files.writeString(
                bundle,
                Files.readString(expired.certificate())
                        + Files.readString(authority.ca())
                        + Files.readString(newer));
        String yaml = RAFT + "\nrestapi: {LISTEN, certfile: VALID, cafile: " + bundle + "}";
        assertThat(alarms(yaml)).isEmpty();

        // These certificates are valid for ten days.
        time.setWall(new SystemTime().wall().plus(Duration.ofDays(9).plusHours(6)));
        assertThat(alarms(yaml))
                .satisfiesExactly(
                        own ->
                                assertThat(own)
                                        .contains(
                                                "certificate_expiring",
                                                valid.both() + " expires at"),
                        ca ->
                                assertThat(ca)
                                        .contains("certificate_expiring", bundle + " expires at"));
    }

    @Test
    void the_alarm_ends_when_the_certificate_and_its_key_are_renewed() throws Exception {
        Path certfile = Files.copy(expired.certificate(), directory.resolve("node.crt"));
        Path keyfile = Files.copy(expired.key(), directory.resolve("node.key"));
        String yaml =
                RAFT
                        + "\nrestapi: {LISTEN, certfile: %s, keyfile: %s}"
                                .formatted(certfile, keyfile);
        assertThat(alarms(yaml)).hasSize(1);

        Files.copy(valid.certificate(), certfile, REPLACE_EXISTING);
        assertThat(alarms(yaml)).hasSize(1);
        Files.copy(valid.key(), keyfile, REPLACE_EXISTING);
        assertThat(alarms(yaml)).isEmpty();
    }

    @Test
    void the_files_of_a_rest_api_without_tls_raise_no_alarm() {
        assertThat(alarms(RAFT + "\nrestapi: {LISTEN, cafile: EXPIRED}\nctl: {certfile: EXPIRED}"))
                .isEmpty();
    }
}
