package demo;

import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;

/// A temporary fault of a member or the DCS. It is drawn before the leader at that time is known.
///
/// @param leader whether it targets the current leader instead of member `number`
/// @param other the offset from the target to a second member, for faults that involve two
/// @param after the delay from the start of its round
record Fault(Kind kind, boolean leader, int number, int other, Duration after, Duration lasting) {

    /// The prerequisites of some faults.
    enum Means {
        /// Network namespaces and small disks.
        DIVISION,
        /// An external DCS server.
        SERVER,
        /// A wall clock for each member.
        CLOCKS,
        /// Disks that can be frozen.
        DISKS
    }

    /// The fault types.
    enum Kind {
        KILL_AGENT("agent killed"),
        FREEZE_AGENT("agent frozen"),
        KILL_POSTMASTER("postmaster killed"),
        FREEZE_SERVER("PostgreSQL frozen"),
        KILL_BACKEND("a backend killed"),
        FREEZE_BACKEND("a backend frozen"),
        KILL_MEMBER("member killed"),
        FREEZE_MEMBER("member frozen"),
        RESTART_AGENT("agent stopped and started"),
        RESTART_SERVER("PostgreSQL restarted by an operator"),
        SWITCHOVER("switchover"),
        KILL_AGENTS("all agents killed"),
        KILL_MEMBERS("all members killed"),
        CUT_ONE_WAY("what it sends to another is lost", Means.DIVISION),
        CUT("cut off from another", Means.DIVISION),
        ISOLATE("cut off from all others but not from clients", Means.DIVISION),
        FILL_DISK("disk full", Means.DIVISION),
        FREEZE_DISK("disk frozen", Means.DISKS),
        STEP_CLOCK("clock stepped", Means.CLOCKS),
        KILL_STORE("store killed", Means.SERVER),
        FREEZE_STORE("store frozen", Means.SERVER),
        RESTART_STORE("store stopped and started", Means.SERVER),
        CUT_FROM_STORE("cut off from the store", Means.SERVER, Means.DIVISION),
        CUT_TO_STORE("what it sends to the store is lost", Means.SERVER, Means.DIVISION),
        CUT_BY_STORE("what the store sends it is lost", Means.SERVER, Means.DIVISION);

        private final String text;
        private final Set<Means> needs;

        Kind(String text, Means... needs) {
            this.text = text;
            this.needs = Set.of(needs);
        }

        String text() {
            return text;
        }

        /// Returns the faults that these means allow, filtered by name.
        ///
        /// @param names the fault names; empty for all
        /// @throws IllegalArgumentException if a name is unknown or its fault is unavailable
        static List<Kind> of(Set<Means> means, List<String> names) {
            List<Kind> possible =
                    Arrays.stream(values()).filter(kind -> means.containsAll(kind.needs)).toList();
            if (names.isEmpty()) {
                return possible;
            }
            for (String name : names) {
                if (possible.stream().noneMatch(kind -> kind.text.equals(name))) {
                    throw new IllegalArgumentException(
                            "unknown or unavailable fault '"
                                    + name
                                    + "'; choose from: "
                                    + possible.stream()
                                            .map(Kind::text)
                                            .collect(Collectors.joining(", ")));
                }
            }
            return possible.stream().filter(kind -> names.contains(kind.text)).toList();
        }

        /// Returns the factor for the duration. Members tolerate a frozen disk for a while, so it
        /// takes longer to detect than other faults.
        private int patience() {
            return this == FREEZE_DISK ? 5 : 1;
        }

        /// Whether it targets the DCS server.
        boolean isOfStore() {
            return this == KILL_STORE || this == FREEZE_STORE || this == RESTART_STORE;
        }
    }

    private static final int AFTER_MILLIS_MAX = 2000;
    private static final int LASTING_MILLIS_MAX = 9000;

    /// Draws a random fault of one of these kinds.
    static Fault random(RandomGenerator random, int size, List<Kind> kinds) {
        Kind kind = kinds.get(random.nextInt(kinds.size()));
        int number = random.nextInt(size);
        return new Fault(
                kind,
                random.nextInt(3) > 0,
                number,
                random.nextInt(1, size),
                Duration.ofMillis(random.nextInt(AFTER_MILLIS_MAX)),
                Duration.ofMillis(500 + random.nextInt(LASTING_MILLIS_MAX))
                        .multipliedBy(kind.patience()));
    }
}
