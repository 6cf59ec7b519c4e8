package io.tamada.configuration;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.testkit.internal.ShelfConfiguration;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class CitusSectionTest {

    @TempDir private Path directory;

    private LocalConfiguration read(String section, Map<String, String> environment) {
        return Configurations.read(
                directory, ShelfConfiguration.COMPLETE + "citus: " + section + "\n", environment);
    }

    @Test
    void a_list_of_databases_keeps_the_member_in_its_group() {
        LocalConfiguration local = read("{group: 1, databases: [shop, billing, shop]}", Map.of());

        assertThat(local.findings()).isEmpty();
        assertThat(local.citusGroup()).isEqualTo(1);
        assertThat(local.citusDatabases()).containsExactly("shop", "billing");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "shop",
                "{group: 1}",
                "{database: shop}",
                "{group: -1, database: shop}",
                "{group: '1', database: shop}",
                "{group: 1, database: ''}",
                "{group: 1, database: 7}",
                "{group: 1, databases: []}",
                "{group: 1, databases: shop}",
                "{group: 1, databases: [shop, 7]}",
                "{group: 1, database: shop, databases: [shop]}",
                "{group: 1, of_a_later_release: [shop]}"
            })
    void a_section_that_cannot_be_used_refuses_the_start(String section) {
        assertThat(read(section, Map.of()).findings())
                .filteredOn(found -> found.severity() == Diagnostic.Severity.REFUSED)
                .singleElement()
                .satisfies(found -> assertThat(found.path()).startsWith("citus"));
    }

    @Test
    void an_invalid_variable_is_not_replaced_by_the_group_in_the_file() {
        Map<String, String> environment = Map.of("PATRONI_CITUS_GROUP", "two");

        assertThat(read("{group: 1, database: shop}", environment).isRefused()).isTrue();
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "{}", "{group: null, database: null}"})
    void an_empty_section_means_no_citus(String section) {
        LocalConfiguration local = read(section, Map.of());

        assertThat(local.isRefused()).isFalse();
        assertThat(local.citusGroup()).isNull();
    }
}
