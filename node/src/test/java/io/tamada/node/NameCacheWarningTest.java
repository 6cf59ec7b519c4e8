package io.tamada.node;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class NameCacheWarningTest {

    private final List<String> logged = new ArrayList<>();

    @Test
    void aTtlThatBecomesTooShortIsReportedOnce() {
        NameCacheWarning warning = new NameCacheWarning(Duration.ofSeconds(30), logged::add);
        warning.check(Duration.ofSeconds(90));
        assertThat(logged).isEmpty();

        warning.check(Duration.ofSeconds(30));
        warning.check(Duration.ofSeconds(30));

        assertThat(logged).singleElement().asString().contains("networkaddress.cache.ttl");
    }

    @Test
    void theAgentsCacheSuitsTheShortestTtl() {
        new NameCacheWarning(Duration.ofSeconds(1), logged::add).check(Duration.ofSeconds(3));

        assertThat(logged).isEmpty();
    }
}
