package io.tamada.ctl;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.client.ClusterClient;
import io.tamada.client.OperationResult;
import io.tamada.client.Reason;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ValuesFromCodeTest {

    @Test
    void an_edit_stores_an_array_as_a_list_and_refuses_an_unknown_object(@TempDir Path home) {
        try (CtlFixture bench = new CtlFixture(home).pair();
                ClusterClient client = bench.client()) {
            OperationResult refused = client.editConfig(Map.of("shop.token", new Object()));
            assertThat(refused.reason()).isEqualTo(Reason.INVALID_CONFIG);
            assertThat(refused.message()).contains("shop.token", "java.lang.Object");

            var _ = client.editConfig(Map.of("shop.regions", new String[] {"east", "west"}));
            assertThat(client.config().section("shop").root())
                    .isEqualTo(Map.of("regions", List.of("east", "west")));
        }
    }
}
