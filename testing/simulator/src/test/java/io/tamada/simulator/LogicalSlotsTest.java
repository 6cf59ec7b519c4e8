package io.tamada.simulator;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.simulator.fault.Fault;
import io.tamada.simulator.world.Subscriber;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

/// A synchronous cluster with the consumer of a permanent logical slot. Each course of events
/// breaks no promise, unless the plan that it depends on has a defect.
class LogicalSlotsTest {

    private record Cluster(Scenario s, Subscriber subscriber) {

        static Cluster of(Variant variant) {
            Map<String, Object> settings =
                    Map.of("synchronous_mode", "quorum", "slots", Subscriber.SETTING);
            Scenario s =
                    Scenario.of(
                            variant,
                            Scenario.setup(List.of("a", "b", "c"), settings, Map.of(), true));
            Cluster cluster = new Cluster(s, s.useSubscriber());
            s.passTtls(2);
            return cluster;
        }

        void switchOverTo(String member) {
            s.happensFor(Duration.ZERO, new Fault.Switchover(member));
            s.await("the promotion", () -> s.postgres(member).isWritable());
        }
    }

    private static void assertCatches(String mutant, String invariant, Consumer<Cluster> course) {
        Cluster sound = Cluster.of(Variant.PRODUCTION);
        course.accept(sound);
        assertThat(sound.s().broken()).isEmpty();

        Cluster faulty = Cluster.of(Mutants.named(mutant));
        course.accept(faulty);
        assertThat(faulty.s().broken()).contains(invariant);
    }

    @Test
    void a_consumer_that_is_away_during_a_switchover_resumes_where_it_was() {
        assertCatches(
                "copy-overtakes-consumer",
                "ConsumerSkipsNothing",
                c -> {
                    c.s().writeEvery(Duration.ofMillis(100));
                    c.s().passTtls(1);
                    c.subscriber().stayAway(Duration.ofSeconds(60).toNanos());
                    c.s().pass(Duration.ofSeconds(40));
                    c.switchOverTo("b");
                    c.s().passTtls(2);
                    assertThat(c.subscriber().isRefused()).isFalse();
                });
    }

    @Test
    void slots_stay_while_their_consumers_are_away() {
        assertCatches(
                "inactive-slot-is-dropped",
                "NeededSlotsStay",
                c -> {
                    c.subscriber().stayAway(Duration.ofMinutes(5).toNanos());
                    c.s().happens(new Fault.StopStreaming("c"));
                    c.s().passTtls(2);
                });
    }

    @Test
    void copies_follow_the_options_of_the_slot_on_a_new_leader() {
        assertCatches(
                "outdated-copy-stays",
                "VerifiedCopiesWork",
                c -> {
                    c.switchOverTo("b");
                    c.s().passTtls(2);
                    c.subscriber().changeOptions();
                    c.s().passTtls(10);
                });
    }
}
