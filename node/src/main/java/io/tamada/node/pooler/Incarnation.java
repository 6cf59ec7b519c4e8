package io.tamada.node.pooler;

import io.tamada.ha.model.MemberStatus;
import io.tamada.ha.model.SystemId;
import io.tamada.ha.model.Timeline;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// A period in which the server at one address keeps its role and its major version. Every
/// promotion starts a new timeline, and every major upgrade or rollback changes the system
/// identifier, so a comparison also detects a change that was reverted between two checks.
///
/// @param timeline the timeline of a primary, or [#IN_RECOVERY] for a standby, whose timeline
///   changes have no effect on its clients
record Incarnation(SystemId system, int timeline) {

    static final int IN_RECOVERY = 0;

    private static final Pattern SUFFIX = Pattern.compile("_(\\d{10,})_(\\d{1,9})$");

    /// Returns the leader's incarnation. Values that are missing from the DCS are assumed to be
    /// unchanged. The role is ignored until the leader accepts clients, because it may be the role
    /// from before its server stopped.
    static @Nullable Incarnation of(
            @Nullable SystemId system, MemberStatus leader, @Nullable Incarnation before) {
        if (system == null) {
            return before;
        }
        Timeline timeline = leader.timeline();
        if (WantedPoolerState.acceptsClients(leader) && !leader.isPrimary()) {
            return new Incarnation(system, IN_RECOVERY);
        }
        if (WantedPoolerState.acceptsClients(leader) && timeline != null) {
            return new Incarnation(system, timeline.value());
        }
        // An upgraded server will start on the first timeline, and its clients are still paused.
        return before == null || before.system.equals(system) ? before : new Incarnation(system, 1);
    }

    boolean isInRecovery() {
        return timeline == IN_RECOVERY;
    }

    /// Returns a suffix that records this incarnation in a name.
    String suffix() {
        return "_" + system + "_" + timeline;
    }

    /// Returns null if the name has no [#suffix].
    static @Nullable Incarnation recordedIn(String name) {
        Matcher found = SUFFIX.matcher(name);
        return found.find()
                ? new Incarnation(new SystemId(found.group(1)), Integer.parseInt(found.group(2)))
                : null;
    }
}
