package io.tamada.pg.os;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/// A program and its descendants, which can be found after their parents have exited. They share a
/// session and inherit an environment variable; a process must give up both, and lose its parent,
/// to escape.
///
/// @param token the value of [#VARIABLE]
/// @param leader the program itself, which leads the session; null until it has started
record ProcessFamily(String token, @Nullable OsProcess leader) {

    static final String VARIABLE = "STARTED_BY_TAMADA";

    private static final Duration KILL_WAIT = Duration.ofSeconds(10);
    private static final int KILL_ROUNDS_MAX = 100;

    static ProcessFamily create() {
        return new ProcessFamily(UUID.randomUUID().toString(), null);
    }

    ProcessFamily ledBy(long pid) {
        return new ProcessFamily(
                token, Objects.requireNonNullElse(OsProcess.of(pid), new OsProcess(pid, 0)));
    }

    /// Returns the live members that have not become daemons.
    private List<OsProcess> inSession() {
        if (leader == null) {
            return List.of();
        }
        // The kernel reuses the leader's PID only after the whole session has ended.
        OsProcess now = OsProcess.of(leader.pid());
        return now == null || now.equals(leader) ? OsProcess.inSession(leader.pid()) : List.of();
    }

    /// Returns all live members.
    List<OsProcess> members() {
        List<OsProcess> all = new ArrayList<>(inSession());
        addNew(OsProcess.withVariable(VARIABLE + "=" + token), all);
        for (int i = 0; i < all.size(); i++) {
            addNew(all.get(i).children(), all);
        }
        return all;
    }

    /// Kills all members. Searches again after each round, because a process may fork before it is
    /// killed.
    ///
    /// @return false if a process has survived, such as one that `sudo` has started
    boolean kill() throws InterruptedException {
        for (int round = 0; round < KILL_ROUNDS_MAX; round++) {
            List<OsProcess> left = members();
            if (left.isEmpty()) {
                return true;
            }
            left.forEach(process -> process.signal(Signal.KILL));
            for (OsProcess process : left) {
                if (!process.awaitExit(KILL_WAIT)) {
                    return false;
                }
            }
        }
        return false;
    }

    private static void addNew(List<OsProcess> found, List<OsProcess> all) {
        all.addAll(found.stream().filter(process -> !all.contains(process)).toList());
    }

    String text() {
        return leader == null
                ? token
                : token + " " + leader.pid() + " " + leader.startTicks() + " " + pidSpace();
    }

    /// @throws NumberFormatException if the text is damaged
    static ProcessFamily parse(String text) {
        String[] words = text.split(" ", -1);
        return new ProcessFamily(
                words[0],
                words.length == 4 && words[3].equals(pidSpace())
                        ? new OsProcess(Long.parseLong(words[1]), Long.parseLong(words[2]))
                        : null);
    }

    /// Identifies the set of PIDs. The value differs after a reboot and in a restarted container,
    /// where a recorded PID belongs to another process.
    private static String pidSpace() {
        OsProcess init = OsProcess.of(1);
        return OsProcess.bootId() + "/" + (init == null ? 0 : init.startTicks());
    }
}
