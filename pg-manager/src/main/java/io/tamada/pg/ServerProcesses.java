package io.tamada.pg;

import io.tamada.pg.process.OsProcess;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// The children of a postmaster by their job, which their titles show.
final class ServerProcesses {

    private static final Pattern STARTUP = Pattern.compile(": startup( |$)");
    private static final Pattern CHECKPOINTER = Pattern.compile(": checkpointer( |$)");
    private static final Pattern SENDER = Pattern.compile(": wal ?sender ");

    /// What follows the client's address in the title of its backend.
    private static final Pattern CLIENT_STATE = Pattern.compile("(?:\\[local]|\\(\\d+\\)) +(\\S+)");

    private ServerProcesses() {}

    /// The startup process with the command that it runs, if any.
    static List<OsProcess> startup(Site site) {
        return withDescendants(matching(site, STARTUP));
    }

    static List<OsProcess> checkpointer(Site site) {
        return withDescendants(matching(site, CHECKPOINTER));
    }

    static List<OsProcess> senders(Site site) {
        return matching(site, SENDER);
    }

    /// The postmaster and everything below it.
    static List<OsProcess> all(Site site) {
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

    private static List<OsProcess> matching(Site site, Pattern title) {
        Postmaster.Running running = site.postmaster.find();
        return running == null
                ? List.of()
                : running.process().children().stream()
                        .filter(child -> title.matcher(child.title()).find())
                        .toList();
    }
}
