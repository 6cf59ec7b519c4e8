package io.tamada.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.ha.HaAgent;
import io.tamada.ha.model.ClusterView;
import io.tamada.ha.model.ConfigDocument;
import io.tamada.ha.model.MemberName;
import io.tamada.ha.model.MemberSettings;
import io.tamada.ha.model.MemberStatus;
import io.tamada.ha.model.Tags;
import io.tamada.ha.model.internal.MemberTags;
import io.tamada.testkit.internal.Eventually;
import java.time.Duration;
import java.util.Collections;
import java.util.Map;
import org.junit.jupiter.api.Test;

class MemberTagsTest {

    private static final MemberName NAME = MemberName.of("db.example.org");

    private static ConfigDocument with(Map<String, ?> tags) {
        return MemberTags.changed(ConfigDocument.EMPTY, NAME, tags);
    }

    @Test
    void a_member_publishes_the_tags_of_the_dynamic_configuration_over_its_own() {
        MemberSettings member =
                MemberSettings.of(NAME, "http://a/patroni", "postgres://a/postgres")
                        .withTags(new Tags(Map.of("rack", "1", "zone", "a", "clonefrom", true)));
        try (HaAgent agent =
                LoneAgent.builder(member, Duration.ZERO)
                        .config(with(Map.of("zone", "b", "clonefrom", false)))
                        .build()) {
            agent.start();
            Eventually.await(
                    "the overridden tags in the member key",
                    () -> publishes(agent, Map.of("rack", "1", "zone", "b")));
        }
    }

    private static boolean publishes(HaAgent agent, Map<String, Object> tags) {
        ClusterView view = agent.status().view();
        MemberStatus key = view == null ? null : view.member(NAME);
        return key != null && key.extra().memberTags() != null && key.tags().all().equals(tags);
    }

    @Test
    void a_drained_member_publishes_the_tags_that_patroni_knows() {
        Tags tags =
                MemberTags.effective(
                        with(Map.of("drained", true)), NAME, new Tags(Map.of("nofailover", false)));
        assertThat(tags.noFailover() && tags.noSync() && tags.noLoadBalance()).isTrue();
        assertThat(tags.published().all())
                .isEqualTo(
                        Map.of(
                                "drained",
                                true,
                                "nofailover",
                                true,
                                "nosync",
                                true,
                                "noloadbalance",
                                true));
    }

    @Test
    void the_end_of_a_drain_leaves_the_other_tags() {
        ConfigDocument before = with(Map.of("nosync", true));
        ConfigDocument drained = MemberTags.changed(before, NAME, Map.of("drained", true));
        assertThat(MemberTags.drained(drained)).containsExactly(NAME);
        assertThat(MemberTags.changed(drained, NAME, Collections.singletonMap("drained", null)))
                .isEqualTo(before);
        assertThat(MemberTags.changed(before, NAME, Collections.singletonMap("nosync", null)))
                .isEqualTo(ConfigDocument.EMPTY);
    }

    @Test
    void a_priority_overrides_the_flag_in_the_file() {
        Tags inFile = new Tags(Map.of("nofailover", false));
        assertThat(
                        MemberTags.effective(with(Map.of("failover_priority", 0)), NAME, inFile)
                                .noFailover())
                .isTrue();
    }

    @Test
    void an_invalid_value_is_reported_and_leaves_the_tag_of_the_file() {
        ConfigDocument config = with(Map.of("nofailover", "perhaps"));
        assertThat(MemberTags.problems(config))
                .containsExactly("member_tags.db.example.org.nofailover: expected true or false");
        assertThat(
                        MemberTags.effective(config, NAME, new Tags(Map.of("nofailover", true)))
                                .noFailover())
                .isTrue();
    }
}
