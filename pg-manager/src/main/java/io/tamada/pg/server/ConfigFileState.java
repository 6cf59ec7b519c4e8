package io.tamada.pg.server;

import io.tamada.ha.model.PendingRestart;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/// Tracks whether the configuration files match the settings, and whether the running server has
/// loaded them.
public final class ConfigFileState {

    /// @param outdated the files must be rewritten when the server is next seen ready
    /// @param unread the server must reload the files
    /// @param pendingRestart what the server has read but cannot apply
    /// @param primaryConninfo the value in the files; null for none
    private record State(
            boolean outdated,
            boolean unread,
            PendingRestart pendingRestart,
            @Nullable String primaryConninfo) {}

    /// A reload is due at first, because it is unknown what a server started by an earlier agent
    /// has loaded.
    private final AtomicReference<State> state =
            new AtomicReference<>(new State(false, true, PendingRestart.NONE, null));

    public boolean areOutdated() {
        return state.get().outdated();
    }

    public boolean areUnread() {
        return state.get().unread();
    }

    public PendingRestart pendingRestart() {
        return state.get().pendingRestart();
    }

    public @Nullable String primaryConninfo() {
        return state.get().primaryConninfo();
    }

    public void requestRewrite() {
        outdated(true);
    }

    /// Called before the settings are read, so that a concurrent request is not lost.
    public void rewriteBegins() {
        outdated(false);
    }

    private void outdated(boolean outdated) {
        state.updateAndGet(
                s -> new State(outdated, s.unread(), s.pendingRestart(), s.primaryConninfo()));
    }

    public void requestReload() {
        unread(true);
    }

    /// Called before the server is signalled, so that a concurrent request is not lost.
    public void reloadBegins() {
        unread(false);
    }

    private void unread(boolean unread) {
        state.updateAndGet(
                s -> new State(s.outdated(), unread, s.pendingRestart(), s.primaryConninfo()));
    }

    public void recordPrimaryConninfo(@Nullable String primaryConninfo) {
        state.updateAndGet(
                s -> new State(s.outdated(), s.unread(), s.pendingRestart(), primaryConninfo));
    }

    public void recordPendingRestart(PendingRestart pending) {
        state.updateAndGet(s -> new State(s.outdated(), s.unread(), pending, s.primaryConninfo()));
    }

    /// A new server process reads all files.
    public void serverStarts(PendingRestart pending) {
        state.updateAndGet(s -> new State(s.outdated(), false, pending, s.primaryConninfo()));
    }
}
