package io.tamada.simulator.world;

import io.tamada.ha.policy.Decision;
import io.tamada.ha.policy.Observation;
import java.util.List;

/// Forwards each event to all observers.
record Announcer(List<WorldObserver> observers) implements WorldObserver {

    @Override
    public void acknowledged(PostgresServer server, Branch branch, long position) {
        observers.forEach(o -> o.acknowledged(server, branch, position));
    }

    @Override
    public void becameWritable(PostgresServer server) {
        observers.forEach(o -> o.becameWritable(server));
    }

    @Override
    public void promoting(PostgresServer server, Branch branch, long position) {
        observers.forEach(o -> o.promoting(server, branch, position));
    }

    @Override
    public void guardStrikes(PostgresServer server) {
        observers.forEach(o -> o.guardStrikes(server));
    }

    @Override
    public void guardLeftArmed(PostgresServer server) {
        observers.forEach(o -> o.guardLeftArmed(server));
    }

    @Override
    public void dataRemoved(PostgresServer server, DataDirectory data, String reason) {
        observers.forEach(o -> o.dataRemoved(server, data, reason));
    }

    @Override
    public void corrupted(PostgresServer standby, PostgresServer source) {
        observers.forEach(o -> o.corrupted(standby, source));
    }

    @Override
    public void starting(PostgresServer server, DataDirectory data) {
        observers.forEach(o -> o.starting(server, data));
    }

    @Override
    public void rewinding(PostgresServer server, DataDirectory data, DataDirectory source) {
        observers.forEach(o -> o.rewinding(server, data, source));
    }

    @Override
    public void bystanderEnded(PostgresServer standby, boolean blockerIsVisible) {
        observers.forEach(o -> o.bystanderEnded(standby, blockerIsVisible));
    }

    @Override
    public void delivered(PostgresServer server, Archive.File segment) {
        observers.forEach(o -> o.delivered(server, segment));
    }

    @Override
    public void droppingSlot(PostgresServer server, String name) {
        observers.forEach(o -> o.droppingSlot(server, name));
    }

    @Override
    public void decoding(PostgresServer server, long requested, long confirmed) {
        observers.forEach(o -> o.decoding(server, requested, confirmed));
    }

    @Override
    public void copyVerified(PostgresServer standby, Slot copy, PostgresServer leader) {
        observers.forEach(o -> o.copyVerified(standby, copy, leader));
    }

    @Override
    public void stopsServing(PostgresServer server) {
        observers.forEach(o -> o.stopsServing(server));
    }

    @Override
    public void decided(Machine machine, Observation seen, Decision decision) {
        observers.forEach(o -> o.decided(machine, seen, decision));
    }
}
