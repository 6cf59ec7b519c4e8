package io.tamada.pg.server;

import io.tamada.pg.process.OsProcess;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Finds the children of a postmaster by their process titles.
public final class ServerProcesses {

    private static final Pattern STARTUP = Pattern.compile(": startup( |$)");
    private static final Pattern CHECKPOINTER = Pattern.compile(": checkpointer( |$)");
    private static final Pattern ARCHIVER = Pattern.compile(": archiver( |$)");
    private static final Pattern IDLE_RECEIVER = Pattern.compile(": wal ?receiver(?!.*streaming)");
    private static final Pattern RECEIVER = Pattern.compile(": wal ?receiver");
    private static final Pattern BYSTANDER =
            Pattern.compile(": (logger|syslogger|archiver|stats collector)( |$)");
    private static final Pattern SENDER = Pattern.compile(": wal ?sender ");

    /// Matches the word after the client address in a backend's title.
    private static final Pattern CLIENT_STATE = Pattern.compile("(?:\\[local]|\\(\\d+\\)) +(\\S+)");

    private ServerProcesses() {}

    /// The startup process with the command that it runs, if any.
    public static List<OsProcess> startup(PostgresInstance instance) {
        return withDescendants(matching(instance, STARTUP));
    }

    /// The startup process, without a scan of all processes; null if it was not found this time.
    public static @Nullable OsProcess listedStartup(PostgresInstance instance) {
        return listed(instance, STARTUP);
    }

    static @Nullable OsProcess listedReceiver(PostgresInstance instance) {
        return listed(instance, RECEIVER);
    }

    private static @Nullable OsProcess listed(PostgresInstance instance, Pattern title) {
        Postmaster.Running running = instance.postmaster.find();
        return running == null
                ? null
                : running.process().listedChildren().stream()
                        .filter(child -> title.matcher(child.title()).find())
                        .findFirst()
                        .orElse(null);
    }

    public static List<OsProcess> checkpointer(PostgresInstance instance) {
        return withDescendants(matching(instance, CHECKPOINTER));
    }

    public static List<OsProcess> archiver(PostgresInstance instance) {
        return matching(instance, ARCHIVER);
    }

    /// Whether there is a WAL receiver that has not begun to stream.
    public static boolean hasIdleReceiver(PostgresInstance instance) {
        return !matching(instance, IDLE_RECEIVER).isEmpty();
    }

    public static List<OsProcess> senders(PostgresInstance instance) {
        return matching(instance, SENDER);
    }

    /// The postmaster and all its descendants.
    public static List<OsProcess> all(PostgresInstance instance) {
        Postmaster.Running running = instance.postmaster.find();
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

    /// Whether this is the backend of a client that is being authenticated, or waits for a lock
    /// before its session begins.
    public static boolean isLoginWaiting(OsProcess process) {
        return clientState(process).equals("authentication") || isLoginLockedOut(process);
    }

    /// Whether this is the backend of a client that waits for a lock before its session begins.
    public static boolean isLoginLockedOut(OsProcess process) {
        return Set.of("authentication", "startup").contains(clientState(process))
                && process.title().strip().endsWith(" waiting");
    }

    /// Returns the processes for which a shutdown waits from its start. The postmaster and the
    /// logger also work for each client that is refused.
    public static List<OsProcess> awaitedByShutdown(PostgresInstance instance) {
        Postmaster.Running running = instance.postmaster.find();
        return running == null
                ? List.of()
                : running.process().children().stream()
                        .filter(child -> !BYSTANDER.matcher(child.title()).find())
                        .toList();
    }

    /// Whether this is the backend of a client or a standby that has logged in.
    public static boolean isSession(OsProcess process) {
        return !Set.of("", "authentication", "startup", "initializing")
                .contains(clientState(process));
    }

    private static String clientState(OsProcess process) {
        Matcher m = CLIENT_STATE.matcher(process.title());
        return m.find() ? m.group(1) : "";
    }

    private static List<OsProcess> matching(PostgresInstance instance, Pattern title) {
        Postmaster.Running running = instance.postmaster.find();
        return running == null
                ? List.of()
                : running.process().children().stream()
                        .filter(child -> title.matcher(child.title()).find())
                        .toList();
    }
}
