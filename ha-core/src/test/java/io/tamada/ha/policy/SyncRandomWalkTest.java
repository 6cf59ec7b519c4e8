package io.tamada.ha.policy;

import static io.tamada.ha.policy.QuorumModel.ME;
import static io.tamada.ha.policy.QuorumModel.members;
import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.ha.model.LocalPostgres;
import io.tamada.ha.model.MemberName;
import io.tamada.ha.model.SyncState;
import io.tamada.ha.model.WalSender;
import io.tamada.ha.policy.questions.sync.SyncNames;
import io.tamada.ha.policy.questions.sync.SyncStep;
import io.tamada.ha.policy.rules.DecisionContext;
import io.tamada.ha.policy.rules.sync.SyncRules;
import io.tamada.ha.policy.state.SyncMemory;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Runs random sequences of commits, lagging and reconnecting standbys, mode changes and agent
/// restarts, with the rules applied one step at a time. After every event, any member that could be
/// elected without the primary must have every acknowledged commit. When the events stop, the
/// configured mode must be reached.
class SyncRandomWalkTest {

    private static final int SEEDS = Integer.getInteger("walk.seeds", 2000);
    private static final int EVENTS = 100;
    private static final int STEPS_TO_SETTLE = 15;

    private final Given given = Given.given().iLead();
    private final Map<MemberName, Integer> positions = new HashMap<>();
    private final Set<MemberName> connected = new TreeSet<>();
    private final List<String> story = new ArrayList<>();
    private SyncState key = SyncState.EMPTY;
    private SyncMemory memory = SyncMemory.UNKNOWN;
    private String setting = "";
    private int written = 1;
    private int acknowledged;
    private int wanted = 1;
    private boolean quorum;
    private boolean strict;

    @ParameterizedTest(name = "members: {0}")
    @ValueSource(ints = {2, 3, 4, 5})
    @Tag("slow")
    void every_electable_member_has_every_acknowledged_commit(int members) {
        for (int seed = 0; seed < SEEDS; seed++) {
            new SyncRandomWalkTest().walk(seed, members);
        }
    }

    private void walk(int seed, int members) {
        Random random = new Random(seed);
        List<MemberName> others = new ArrayList<>(members("bcde".substring(0, members - 1)));
        for (MemberName name : others) {
            positions.put(name, 1);
            given.member(name.value(), status -> status);
        }
        if (members == 2) {
            given.without("c");
        }
        quorum = seed % 2 == 0;
        story.add("seed " + seed + ", quorum " + quorum);
        for (int i = random.nextInt(EVENTS); i >= 0; i--) {
            happen(random, others.get(random.nextInt(others.size())));
            assertNothingLost();
        }
        assertSettles();
    }

    private void happen(Random random, MemberName one) {
        switch (random.nextInt(9)) {
            case 0, 1 -> story.add("write " + ++written);
            case 2, 3 -> {
                if (connected.contains(one)) {
                    int behind = written - position(one);
                    positions.put(one, written - (behind == 0 ? 0 : random.nextInt(behind)));
                    story.add(one + " has " + position(one));
                }
            }
            case 4 -> {
                if (!connected.remove(one)) {
                    connected.add(one);
                }
                story.add("connected " + connected);
            }
            case 5 -> operate(random);
            default -> story.add(step().toString());
        }
    }

    private void operate(Random random) {
        switch (random.nextInt(6)) {
            case 0, 1 -> quorum = !quorum;
            case 2 -> strict = !strict;
            case 3 -> memory = SyncMemory.UNKNOWN;
            default -> wanted = 1 + random.nextInt(3);
        }
        story.add("quorum " + quorum + ", strict " + strict + ", count " + wanted + ", " + memory);
    }

    private SyncStep step() {
        given.config("synchronous_mode", quorum ? "quorum" : "on")
                .config("synchronous_mode_strict", strict)
                .config("synchronous_node_count", wanted)
                .store(view -> view.sync(key))
                .primary(1, written, setting, senders())
                .remember(m -> m.sync = memory);
        DecisionContext d = new DecisionContext(given.observation());
        SyncStep step = new SyncRules(d, given.view).next((LocalPostgres.Primary) given.postgres);
        memory = d.memory.replication.sync();
        switch (step) {
            case SyncStep.WriteKey(SyncState state) -> key = state;
            case SyncStep.SetNames(String names) -> {
                assertThat(strict && names.isEmpty()).as(this::told).isFalse();
                setting = names;
            }
            case SyncStep.Settled _, SyncStep.Await _, SyncStep.TooFewStandbys _ -> {}
        }
        return step;
    }

    /// As `pg_stat_replication` has them: by the running setting, whatever the mode is by now.
    private WalSender[] senders() {
        SyncNames running = SyncNames.parse(setting);
        String listed = running.kind() == SyncNames.Kind.QUORUM ? "quorum" : "sync";
        return connected.stream()
                .map(name ->
                        Given.sender(
                                name.value(),
                                running.members().contains(name) ? listed : "async",
                                position(name)))
                .toArray(WalSender[]::new);
    }

    private int position(MemberName name) {
        return positions.getOrDefault(name, 0);
    }

    /// As PostgreSQL does: a commit is acknowledged once the running setting is satisfied.
    private void acknowledge() {
        SyncNames running = SyncNames.parse(setting);
        if (running.kind() == SyncNames.Kind.OFF) {
            acknowledged = written;
            return;
        }
        List<Integer> have =
                running.members().stream()
                        .map(this::position)
                        .sorted(Collections.reverseOrder())
                        .toList();
        if (running.number() <= have.size()) {
            acknowledged = Math.max(acknowledged, have.get(running.number() - 1));
        }
    }

    private void assertNothingLost() {
        acknowledge();
        List<Integer> electorate = key.standbys().stream().map(this::position).sorted().toList();
        if (key.isLeader(ME) && key.quorum() < electorate.size()) {
            assertThat(electorate.get(key.quorum()))
                    .as(this::told)
                    .isGreaterThanOrEqualTo(acknowledged);
        }
    }

    /// Those who are connected keep up from now on, and the others are lost.
    private void assertSettles() {
        story.add("calm");
        positions.keySet().stream()
                .filter(name -> !connected.contains(name))
                .forEach(name -> given.without(name.value()));
        for (int i = 0; i < STEPS_TO_SETTLE; i++) {
            written++;
            connected.forEach(name -> positions.put(name, written));
            story.add(step().toString());
            assertNothingLost();
        }
        if (strict && connected.isEmpty()) {
            assertThat(step()).as(this::told).isEqualTo(new SyncStep.TooFewStandbys());
            return;
        }
        int number = Math.min(wanted, connected.size());
        assertThat(step()).as(this::told).isEqualTo(new SyncStep.Settled());
        assertThat(key.standbys()).as(this::told).hasSize(quorum ? connected.size() : number);
        assertThat(key.quorum()).as(this::told).isEqualTo(key.standbys().size() - number);
        assertThat(setting)
                .as(this::told)
                .isEqualTo(SyncNames.format(quorum, number, key.standbys()));
        assertThat(acknowledged).as(this::told).isEqualTo(written);
    }

    private String told() {
        return "%s with '%s', positions %s after%n%s"
                .formatted(key, setting, positions, String.join("\n", story));
    }
}
