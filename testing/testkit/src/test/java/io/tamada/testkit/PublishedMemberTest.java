package io.tamada.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.ha.HaAgent;
import io.tamada.ha.model.ClusterView;
import io.tamada.ha.model.MemberName;
import io.tamada.ha.model.MemberSettings;
import io.tamada.ha.model.MemberStatus;
import io.tamada.ha.model.Tags;
import io.tamada.testkit.internal.Eventually;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/// What a member tells others of itself.
class PublishedMemberTest {

    private static final MemberName NAME = MemberName.of("a");

    @Test
    void it_says_where_it_is_reached() {
        MemberSettings settings =
                new MemberSettings(
                        NAME,
                        "http://a/patroni",
                        "postgres://a/postgres",
                        Tags.NONE,
                        true,
                        true,
                        false,
                        false,
                        false,
                        false,
                        "postgres://pool/postgres");
        try (HaAgent agent = LoneAgent.builder(settings, Duration.ZERO).build()) {
            agent.start();
            MemberStatus told =
                    Eventually.value(
                            "its entry", Eventually.LIMIT, () -> entry(agent.status().view()));

            assertThat(told.apiUrl()).isEqualTo("http://a/patroni");
            assertThat(told.connUrl()).isEqualTo("postgres://a/postgres");
            assertThat(told.proxyUrl()).isEqualTo("postgres://pool/postgres");
        }
    }

    private static @Nullable MemberStatus entry(@Nullable ClusterView view) {
        return view == null ? null : view.member(NAME);
    }
}
