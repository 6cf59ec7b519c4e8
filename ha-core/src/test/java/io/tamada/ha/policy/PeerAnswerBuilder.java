package io.tamada.ha.policy;

import io.tamada.ha.model.Lineage;
import io.tamada.ha.model.Lsn;
import io.tamada.ha.model.PeerAnswer;
import io.tamada.ha.model.PromotionObstacle;
import io.tamada.ha.model.Tags;
import io.tamada.ha.model.Timeline;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Builds the status responses of a peer. The default is a standby on the first timeline.
final class PeerAnswerBuilder {

    private final long position;
    private boolean inRecovery = true;
    private @Nullable Timeline timeline = Timeline.FIRST;
    private final Map<String, Object> tags = new LinkedHashMap<>();
    private boolean watchdogFailed;
    private @Nullable String generation;
    private boolean replaying;
    private Lineage lineage = Lineage.UNKNOWN;
    private final Set<PromotionObstacle> obstacles = EnumSet.noneOf(PromotionObstacle.class);

    private PeerAnswerBuilder(long position) {
        this.position = position;
    }

    static PeerAnswerBuilder standbyAt(long position) {
        return new PeerAnswerBuilder(position);
    }

    static PeerAnswerBuilder primaryAt(long position) {
        PeerAnswerBuilder answer = new PeerAnswerBuilder(position);
        answer.inRecovery = false;
        return answer;
    }

    PeerAnswerBuilder timeline(int value) {
        timeline = value == 0 ? null : Timeline.of(value);
        return this;
    }

    PeerAnswerBuilder lineage(Lineage value) {
        lineage = value;
        return timeline(value.timeline());
    }

    PeerAnswerBuilder obstacle(PromotionObstacle value) {
        obstacles.add(value);
        return watchdogFailed();
    }

    PeerAnswerBuilder withoutDcs() {
        obstacles.add(PromotionObstacle.DCS_UNREACHABLE);
        return this;
    }

    PeerAnswerBuilder tag(String name, Object value) {
        tags.put(name, value);
        return this;
    }

    PeerAnswerBuilder watchdogFailed() {
        watchdogFailed = true;
        return this;
    }

    /// It has been started, and has more WAL than it has replayed.
    PeerAnswerBuilder replaying() {
        replaying = true;
        return this;
    }

    /// It stopped its receiver when this lease was over.
    PeerAnswerBuilder generation(String value) {
        generation = value;
        return this;
    }

    PeerAnswer said() {
        return new PeerAnswer.Answered(
                inRecovery,
                Lsn.of(position),
                timeline,
                new Tags(tags),
                watchdogFailed,
                generation,
                replaying,
                lineage,
                obstacles);
    }
}
