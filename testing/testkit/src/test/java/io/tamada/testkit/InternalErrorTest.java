package io.tamada.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.ha.HaAgent;
import io.tamada.ha.model.MemberName;
import io.tamada.ha.model.MemberSettings;
import io.tamada.ha.port.Mailbox;
import java.time.Duration;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// An engine that can't decide any more.
class InternalErrorTest {

    private static final MemberName NAME = MemberName.of("broken");

    /// A service manager starts no agent again that ends with 1, since it has refused something.
    @Test
    @Tag("slow")
    void it_ends_with_a_code_that_is_no_refusal() throws Exception {
        try (HaAgent agent =
                LoneAgent.builder(
                                MemberSettings.of(NAME, "http://b/patroni", "postgres://b/x"),
                                Duration.ZERO)
                        .mailboxes(Impatient::new)
                        .policy(_ -> {
                            throw new IllegalStateException("a bug");
                        })
                        .build()) {
            agent.start();
            assertThat(agent.ended().toCompletableFuture().get()).isEqualTo(4);
        }
    }

    /// Never waits.
    private static final class Impatient implements Mailbox {
        @Override
        public void post(WakeReason reason) {}

        @Override
        public Set<WakeReason> await(long untilNanos) {
            return Set.of();
        }
    }
}
