package io.tamada.pg.server;

import io.tamada.pg.os.OsProcess;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Finds the children of a postmaster by their process titles.
///
/// A title always has the kind of the process, and a backend's has its user, database and client.
/// The activity after that is missing with `update_process_title = off`, so its absence proves
/// nothing.
public final class ServerProcesses {

    private static final String CLIENT = "(?:\\[local]|\\(\\d+\\))";

    private static final Pattern STARTUP = auxiliary("startup");
    private static final Pattern CHECKPOINTER = auxiliary("checkpointer");
    private static final Pattern ARCHIVER = auxiliary("archiver");
    private static final Pattern RECEIVER = auxiliary("wal ?receiver");
    private static final Pattern NOT_AWAITED_BY_SHUTDOWN =
            auxiliary("logger|syslogger|archiver|stats collector");
    private static final Pattern SENDER = Pattern.compile(": wal ?sender (?!.*: )");

    /// Matches the word after the client address in a backend's title, which may be empty.
    private static final Pattern CLIENT_STATE = Pattern.compile(CLIENT + "(?!.*: ) *(\\S*)");

    private ServerProcesses() {}

    /// Matches the title of an auxiliary process. A role or a `cluster_name` may have the same name
    /// and appear in the same position, but a role is followed by a client address, and a cluster
    /// name by a colon.
    private static Pattern auxiliary(String kinds) {
        return Pattern.compile(": (?:" + kinds + ")(?: |$)(?!.*(?:: |" + CLIENT + "))");
    }

    /// The startup process with the command that it runs, if any.
    public static List<OsProcess> startup(Postmaster postmaster) {
        return withDescendants(matching(postmaster, STARTUP));
    }

    /// The startup process, without a scan of all processes; null if it was not found this time.
    public static @Nullable OsProcess listedStartup(Postmaster postmaster) {
        return listed(postmaster, STARTUP);
    }

    /// Returns the startup process of a known postmaster, without a scan of all processes; null if
    /// it was not found this time.
    public static @Nullable OsProcess listedStartup(OsProcess postmaster) {
        return listed(postmaster, STARTUP);
    }

    static @Nullable OsProcess listedReceiver(Postmaster postmaster) {
        return listed(postmaster, RECEIVER);
    }

    private static @Nullable OsProcess listed(Postmaster postmaster, Pattern title) {
        Postmaster.Running running = postmaster.find();
        return running == null ? null : listed(running.process(), title);
    }

    private static @Nullable OsProcess listed(OsProcess postmaster, Pattern title) {
        return postmaster.listedChildren().stream()
                .filter(child -> title.matcher(child.title()).find())
                .findFirst()
                .orElse(null);
    }

    public static List<OsProcess> checkpointer(Postmaster postmaster) {
        return withDescendants(matching(postmaster, CHECKPOINTER));
    }

    public static List<OsProcess> archiver(Postmaster postmaster) {
        return matching(postmaster, ARCHIVER);
    }

    /// Whether there is a WAL receiver that is not writing WAL.
    public static boolean hasIdleReceiver(Postmaster postmaster) {
        return matching(postmaster, RECEIVER).stream().anyMatch(OpenWal::hasNoOpenSegment);
    }

    public static List<OsProcess> senders(Postmaster postmaster) {
        return matching(postmaster, SENDER);
    }

    /// The postmaster and all its descendants.
    public static List<OsProcess> all(Postmaster postmaster) {
        Postmaster.Running running = postmaster.find();
        return running == null ? List.of() : withDescendants(List.of(running.process()));
    }

    public static List<OsProcess> withDescendants(List<OsProcess> roots) {
        List<OsProcess> all = new ArrayList<>(roots);
        for (OsProcess root : roots) {
            ProcessHandle.of(root.pid()).stream()
                    .flatMap(ProcessHandle::descendants)
                    .flatMap(child -> Stream.ofNullable(OsProcess.of(child.pid())))
                    .forEach(all::add);
        }
        return all;
    }

    /// Whether this may be the backend of a client that is being authenticated, or waits for a lock
    /// before its session begins.
    public static boolean isLoginWaiting(OsProcess process) {
        String state = clientState(process);
        return "".equals(state) || "authentication".equals(state) || isLoginWaitingForLock(process);
    }

    /// Whether this is known to be the backend of a client that waits for a lock before its session
    /// begins.
    public static boolean isLoginWaitingForLock(OsProcess process) {
        String state = clientState(process);
        return ("authentication".equals(state) || "startup".equals(state))
                && process.title().endsWith(" waiting");
    }

    /// Returns the processes whose exit a shutdown waits for first. The postmaster and the logger
    /// are excluded, because they also do work for each refused client.
    public static List<OsProcess> awaitedByShutdown(Postmaster postmaster) {
        Postmaster.Running running = postmaster.find();
        return running == null
                ? List.of()
                : running.process().children().stream()
                        .filter(child -> !NOT_AWAITED_BY_SHUTDOWN.matcher(child.title()).find())
                        .toList();
    }

    /// Whether this may be the backend of a client or a standby that has logged in.
    public static boolean isSession(OsProcess process) {
        String state = clientState(process);
        return state != null
                && !Set.of("authentication", "startup", "initializing").contains(state);
    }

    /// Returns null if the process has no client, and an empty text if it shows no activity.
    private static @Nullable String clientState(OsProcess process) {
        Matcher m = CLIENT_STATE.matcher(process.title());
        return m.find() ? m.group(1) : null;
    }

    private static List<OsProcess> matching(Postmaster postmaster, Pattern title) {
        Postmaster.Running running = postmaster.find();
        return running == null
                ? List.of()
                : running.process().children().stream()
                        .filter(child -> title.matcher(child.title()).find())
                        .toList();
    }
}
