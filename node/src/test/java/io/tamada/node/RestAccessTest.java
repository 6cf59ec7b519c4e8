package io.tamada.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.configuration.ConfigurationReader;
import io.tamada.ha.dcs.DcsProviders;
import io.tamada.node.doctor.Doctor;
import io.tamada.testkit.Certificates;
import io.tamada.testkit.internal.ShelfConfiguration;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// What the validation and the doctor say about requests that would be refused.
class RestAccessTest {

    private static final String ONLY_MEMBERS = "from every host that is not a member's";
    private static final String UNTRUSTED = "is not a valid server certificate";

    @TempDir private Path directory;

    private String notices(String yaml) {
        return Doctor.notices(
                        new ConfigurationReader(
                                        ShelfConfiguration.write(
                                                directory,
                                                "raft: {self_addr: '127.0.0.1:2'}\n" + yaml),
                                        Map.of(),
                                        DcsProviders.visibleTo(getClass().getClassLoader()))
                                .read())
                .toString();
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "listen: '0.0.0.0:1'                                            | true",
                "listen: ':1', allowlist: []                                    | true",
                "listen: '10.0.0.1:1', verify_client: required                  | true",
                "listen: '10.0.0.1:1', certfile: c                              | true",
                "listen: '10.0.0.1:1', certfile: c, verify_client: optional     | false",
                "listen: '*:1', authentication: {username: u, password: p}      | false",
                "listen: '*:1', allowlist: [10.0.0.0/24]                        | false",
                "listen: '127.0.0.2:1'                                          | false",
                "listen: '::1:1'                                                | false"
            })
    void an_api_that_refuses_other_hosts_gets_a_warning(String section, boolean refused) {
        assertThat(notices("restapi: {" + section + "}").contains(ONLY_MEMBERS)).isEqualTo(refused);
    }

    @Test
    void a_certificate_that_the_members_would_reject_gets_a_warning() throws Exception {
        Certificates servers = Certificates.authority(directory.resolve("servers"));
        Path clients = Certificates.authority(directory.resolve("clients")).ca();
        String restapi =
                "restapi: {listen: '127.0.0.1:1', certfile: '%s', cafile: '%s'}\n"
                        .formatted(servers.sign("member", "127.0.0.1").both(), clients);

        assertThat(notices(restapi)).contains(UNTRUSTED);
        assertThat(notices(restapi + "ctl: {cacert: '" + servers.ca() + "'}"))
                .doesNotContain(UNTRUSTED);
        assertThat(notices(restapi + "ctl: {verify_peers: none}")).doesNotContain(UNTRUSTED);
    }

    @Test
    void the_doctor_warns() throws IOException {
        DoctorFixture practice = new DoctorFixture(directory.resolve("node"));
        practice.edit("restapi:\n  listen: 127.0.0.2", "restapi:\n  listen: 0.0.0.0");

        assertThat(practice.examine().toString()).contains(ONLY_MEMBERS);
        assertThat(practice.code).isEqualTo(3);
    }
}
