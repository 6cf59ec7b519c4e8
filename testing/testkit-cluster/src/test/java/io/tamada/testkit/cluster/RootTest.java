package io.tamada.testkit.cluster;

import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import org.junit.jupiter.api.Test;

class RootTest {

    @Test
    void rootIsToldToRunTheTestsAsAnotherUser() {
        String user = System.getProperty("user.name");
        System.setProperty("user.name", "root");
        try (PostgresCluster cluster = PostgresCluster.ofMembers(1)) {
            assertThatIllegalStateException()
                    .isThrownBy(cluster::start)
                    .withMessageContaining("run the tests as another user")
                    .withMessageNotContaining("agent");
        } finally {
            System.setProperty("user.name", user);
        }
    }
}
