package io.tamada.pg.health;

import io.tamada.pg.process.OsProcess;
import io.tamada.pg.server.PostgresInstance;
import io.tamada.pg.server.Postmaster;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// The children of a postmaster by their job, which their titles show.
public final class ServerProcesses {

    private static final Pattern STARTUP = Pattern.compile(": startup( |$)");
    private static final Pattern CHECKPOINTER = Pattern.compile(": checkpointer( |$)");
    private static final Pattern SENDER = Pattern.compile(": wal ?sender ");

    /// What follows the client's address in the title of its backend.
    private static final Pattern CLIENT_STATE = Pattern.compile("(?:\\[local]|\\(\\d+\\)) +(\\S+)");

    private ServerProcesses() {}

    /// The startup process with the command that it runs, if any.
    public static List<OsProcess> startup(PostgresInstance site) {
        return withDescendants(matching(site, STARTUP));
    }

    public static List<OsProcess> checkpointer(PostgresInstance site) {
        return withDescendants(matching(site, CHECKPOINTER));
    }

    public static List<OsProcess> senders(PostgresInstance site) {
        return matching(site, SENDER);
    }

    /// The postmaster and everything below it.
    public static List<OsProcess> all(PostgresInstance site) {
        Postmaster.Running running = site.postmaster.find();
        return running == null ? List.of() : withDescendants(List.of(running.process()));
    }

    static List<OsProcess> withDescendants(List<OsProcess> roots) {
        List<OsProcess> all = new ArrayList<>(roots);
        for (OsProcess root : roots) {
            ProcessHandle.of(root.pid()).stream()
                    .flatMap(ProcessHandle::descendants)
                    .flatMap(child -> Stream.ofNullable(OsProcess.of(child.pid())))
                    .forEach(all::add);
        }
        return all;
    }

    /// Whether this is the backend of a client that is logging in.
    static boolean isAuthenticating(OsProcess process) {
        return clientState(process).equals("authentication");
    }

    /// Whether this is the backend of a client or a standby that has logged in.
    static boolean isSession(OsProcess process) {
        return !Set.of("", "authentication", "startup", "initializing")
                .contains(clientState(process));
    }

    private static String clientState(OsProcess process) {
        Matcher m = CLIENT_STATE.matcher(process.title());
        return m.find() ? m.group(1) : "";
    }

    private static List<OsProcess> matching(PostgresInstance site, Pattern title) {
        Postmaster.Running running = site.postmaster.find();
        return running == null
                ? List.of()
                : running.process().children().stream()
                        .filter(child -> title.matcher(child.title()).find())
                        .toList();
    }
}
