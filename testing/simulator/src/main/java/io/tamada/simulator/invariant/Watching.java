package io.tamada.simulator.invariant;

import io.tamada.simulator.world.Branch;
import io.tamada.simulator.world.DataDirectory;
import io.tamada.simulator.world.PostgresServer;
import io.tamada.simulator.world.World;
import io.tamada.simulator.world.WorldObserver;

/// Base class for invariants. Ignores every event by default.
public abstract class Watching implements WorldObserver {

    private final Judgement judgement;

    protected Watching(Judgement judgement) {
        this.judgement = judgement;
    }

    final Judgement judgement() {
        return judgement;
    }

    final World world() {
        return judgement.world();
    }

    final void violated(String what) {
        judgement.violated(this, what);
    }

    @Override
    public void acknowledged(PostgresServer server, Branch branch, long position) {}

    @Override
    public void becameWritable(PostgresServer server) {}

    @Override
    public void promoting(PostgresServer server, Branch branch, long position) {}

    @Override
    public void guardStrikes(PostgresServer server) {}

    @Override
    public void guardLeftArmed(PostgresServer server) {}

    @Override
    public void dataRemoved(PostgresServer server, DataDirectory data, String reason) {}

    @Override
    public void corrupted(PostgresServer standby, PostgresServer source) {}
}
