package io.tamada.simulator;

import io.tamada.ha.dcs.DcsEntry;
import io.tamada.ha.dcs.Precondition;
import io.tamada.ha.model.ClusterStatus;
import io.tamada.ha.model.DataFacts;
import io.tamada.ha.model.LocalPostgres;
import io.tamada.ha.policy.CoordinationStep;
import io.tamada.ha.policy.Decision;
import io.tamada.ha.policy.HaPolicy;
import io.tamada.ha.policy.Observation;
import io.tamada.ha.policy.Rule;
import io.tamada.ha.policy.Step;
import io.tamada.ha.port.PostgresControl;
import io.tamada.ha.port.PostgresFacts;
import io.tamada.ha.port.PostgresTask;
import io.tamada.ha.port.internal.ForwardingPostgresControl;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.UnaryOperator;

/// Engines that act on a key, a request or a file without checking it.
final class TrustingMutants {

    private static final Duration TIMEOUT = Duration.ofMinutes(1);

    private TrustingMutants() {}

    static List<Variant> all() {
        return List.of(
                PolicyMutant.seeing(
                        "switchover-unchecked",
                        "the successor in a switchover is assumed to have all WAL",
                        TrustingMutants::successorHasAll),
                new TrustsFoundKey(),
                new WithoutIdentity(Variant.PRODUCTION),
                new TrustsCopy(),
                replacing(
                        "override-unseen",
                        "/sync keeps its standbys while commits do not wait for them",
                        Rule.SYNC_KEY_VOID,
                        (o, d) ->
                                new Decision.Coordinate(
                                        d.rule(),
                                        new CoordinationStep.Write(
                                                new DcsEntry.Sync(
                                                        Objects.requireNonNull(Lies.viewOf(o))
                                                                .sync()
                                                                .value()),
                                                Precondition.whatever()))),
                forgetful(
                        "location-ignored",
                        "a duplicate member takes over the keys with its name",
                        facts -> new DataFacts(Set.of(), facts.history(), facts.interrupted())),
                forgetful(
                        "rewind-unrecorded",
                        "half-rewound data is started",
                        facts ->
                                new DataFacts(
                                        facts.location(),
                                        facts.history(),
                                        DataFacts.Interrupted.NOTHING)));
    }

    private static Observation successorHasAll(Observation o) {
        if (o.lease() != null && !(o.postgres() instanceof LocalPostgres.Standby)) {
            return Lies.peers(o, a -> Lies.at(a, a.position().plus(1L << 40)));
        }
        ClusterStatus.Reservation reserved = o.viewOrEmpty().status().reservation();
        ClusterStatus none =
                reserved == null
                        ? ClusterStatus.UNKNOWN
                        : ClusterStatus.UNKNOWN.withReservation(reserved);
        return o.viewOrEmpty().failover() == null ? o : Lies.view(o, b -> b.status(none));
    }

    /// A mutant that replaces the decisions of one rule.
    static Variant replacing(
            String name,
            String sentence,
            Rule rule,
            BiFunction<Observation, Decision, Decision> instead) {
        return PolicyMutant.deciding(
                name, sentence, (o, d) -> d.rule() == rule ? instead.apply(o, d) : d);
    }

    static Decision begin(Rule rule, PostgresTask task) {
        return new Decision.Begin(rule, task, null);
    }

    private record TrustsFoundKey() implements Variant {
        @Override
        public String name() {
            return "found-key-trusted";
        }

        @Override
        public String sentence() {
            return "a standby is promoted under a leader key that has its name";
        }

        /// Keeps the previous memory, so that the member does not step down afterwards.
        @Override
        public Function<Observation, Step> policy() {
            HaPolicy production = new HaPolicy();
            return o -> {
                Step step = production.decide(o);
                return step.decision().rule() == Rule.RELEASE_FOR_ELECTION
                                && o.lease() != null
                                && o.postgres() instanceof LocalPostgres.Standby
                        ? new Step(
                                begin(Rule.PROMOTE, new PostgresTask.Promote(o.lease(), TIMEOUT)),
                                o.memory(),
                                name(),
                                List.of())
                        : step;
            };
        }
    }

    private record TrustsCopy() implements Variant {
        @Override
        public String name() {
            return "copy-keeps-its-vote";
        }

        @Override
        public String sentence() {
            return "a restored standby counts for what its earlier data had confirmed";
        }

        @Override
        public PostgresControl postgres(PostgresControl server) {
            return new ForwardingPostgresControl(server) {
                @Override
                public PostgresFacts facts() {
                    caughtUp();
                    return super.facts();
                }
            };
        }
    }

    /// An engine that receives incomplete facts about its data directory.
    private static Variant forgetful(String name, String sentence, UnaryOperator<DataFacts> lie) {
        return ServerMutant.misinformed(
                name, sentence, facts -> facts.toBuilder().data(lie.apply(facts.data())).build());
    }
}
