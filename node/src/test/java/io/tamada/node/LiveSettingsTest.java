package io.tamada.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.configuration.ConfigurationReader;
import io.tamada.ha.dcs.DcsProviders;
import io.tamada.ha.model.ClusterSettings;
import io.tamada.ha.model.MemberSettings;
import io.tamada.node.internal.LiveSettings;
import io.tamada.rest.RestSettings;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The member settings that a configuration gives to the HA engine, which publishes them.
class LiveSettingsTest {

    @TempDir private Path directory;

    @Test
    void the_member_publishes_its_configured_addresses() throws Exception {
        DoctorFixture practice = new DoctorFixture(directory.resolve("node"));
        practice.edit("postgresql:\n  listen", "postgresql:\n  proxy_address: db1:6432\n  listen");
        Files.writeString(practice.file, practice.yaml);
        DcsProviders providers = DcsProviders.visibleTo(getClass().getClassLoader());
        var configuration = new ConfigurationReader(practice.file, Map.of(), providers).read();
        LiveSettings live = new LiveSettings(configuration);

        MemberSettings member =
                live.member(
                        live.postgres(ClusterSettings.DEFAULT),
                        RestSettings.of(configuration.document().section("restapi")));

        assertThat(member.proxyUrl()).isEqualTo("postgres://db1:6432/postgres");
        assertThat(member.connUrl()).startsWith("postgres://127.0.0.2:").endsWith("/postgres");
    }
}
