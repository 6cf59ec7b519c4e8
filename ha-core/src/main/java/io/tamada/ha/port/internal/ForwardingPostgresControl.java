package io.tamada.ha.port.internal;

import io.tamada.ha.dcs.Subscription;
import io.tamada.ha.model.ClusterSettings;
import io.tamada.ha.model.ClusterStatus;
import io.tamada.ha.model.Finding;
import io.tamada.ha.model.LocalPostgres;
import io.tamada.ha.model.Lsn;
import io.tamada.ha.model.PendingRestart;
import io.tamada.ha.model.SystemId;
import io.tamada.ha.model.Timeline;
import io.tamada.ha.model.TimelineOrigin;
import io.tamada.ha.model.Upstream;
import io.tamada.ha.port.ArchiveNeed;
import io.tamada.ha.port.Divergence;
import io.tamada.ha.port.OrderResult;
import io.tamada.ha.port.PostgresControl;
import io.tamada.ha.port.PostgresFacts;
import io.tamada.ha.port.PostgresOrder;
import io.tamada.ha.port.PostgresTask;
import io.tamada.ha.port.TaskProgress;
import io.tamada.ha.port.TaskResult;
import io.tamada.ha.time.Deadline;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Forwards all calls to another [PostgresControl]. Subclasses override methods to add or replace
/// behavior.
public class ForwardingPostgresControl implements PostgresControl {

    private final Supplier<PostgresControl> server;

    /// Creates a forwarding control.
    ///
    /// @param server the delegate, which is closed with this object
    public ForwardingPostgresControl(PostgresControl server) {
        this(() -> server);
    }

    /// Creates a control whose delegate can change. Each call goes to the current one.
    protected ForwardingPostgresControl(Supplier<PostgresControl> server) {
        this.server = server;
    }

    @Override
    public LocalPostgres look(Deadline by) throws InterruptedException {
        return server.get().look(by);
    }

    @Override
    public boolean maintain(LocalPostgres seen) {
        return server.get().maintain(seen);
    }

    @Override
    public @Nullable LocalPostgres recheck(LocalPostgres seen, Deadline by)
            throws InterruptedException {
        return server.get().recheck(seen, by);
    }

    @Override
    public List<Finding> currentProblems() {
        return server.get().currentProblems();
    }

    @Override
    public Optional<PendingRestart> pendingRestart(ClusterSettings cluster) {
        return server.get().pendingRestart(cluster);
    }

    @Override
    public Optional<Boolean> isServerOutdated() {
        return server.get().isServerOutdated();
    }

    @Override
    public void useMembers(Supplier<List<String>> connUrls) {
        server.get().useMembers(connUrls);
    }

    @Override
    public RecordStorage newRecordStorage() {
        return server.get().newRecordStorage();
    }

    @Override
    public boolean wasNeverManaged() {
        return server.get().wasNeverManaged();
    }

    @Override
    public void expectTimelines(Set<Timeline> timelines) {
        server.get().expectTimelines(timelines);
    }

    @Override
    public void expectStatus(ClusterStatus status) {
        server.get().expectStatus(status);
    }

    @Override
    public void expectSystemId(@Nullable SystemId cluster) {
        server.get().expectSystemId(cluster);
    }

    @Override
    public void expectArchiveNeed(ArchiveNeed need) {
        server.get().expectArchiveNeed(need);
    }

    @Override
    public void storeTimelineOrigin(TimelineOrigin origin) {
        server.get().storeTimelineOrigin(origin);
    }

    @Override
    public OrderResult apply(PostgresOrder order, Deadline by) throws InterruptedException {
        return server.get().apply(order, by);
    }

    @Override
    public TaskResult run(PostgresTask task, TaskProgress progress) {
        return server.get().run(task, progress);
    }

    @Override
    public Divergence divergenceFrom(Upstream source, Deadline by) throws InterruptedException {
        return server.get().divergenceFrom(source, by);
    }

    @Override
    public boolean fence(Deadline by) {
        return server.get().fence(by);
    }

    @Override
    public Subscription onChange(Runnable wakeUp) {
        return server.get().onChange(wakeUp);
    }

    @Override
    public Subscription onAction(Consumer<ServerAction> journal) {
        return server.get().onAction(journal);
    }

    @Override
    public void close() {
        server.get().close();
    }

    @Override
    public PostgresFacts facts() {
        return server.get().facts();
    }

    @Override
    public void announceRole(boolean leads) {
        server.get().announceRole(leads);
    }

    @Override
    public void caughtUp() {
        server.get().caughtUp();
    }

    @Override
    public boolean isInService(Upstream source, Deadline by) throws InterruptedException {
        return server.get().isInService(source, by);
    }

    @Override
    public @Nullable Lsn endOfWal(Deadline by) throws InterruptedException {
        return server.get().endOfWal(by);
    }

    @Override
    public OrderResult checkSlotCopy(Upstream leader, Set<String> slots, Deadline by)
            throws InterruptedException {
        return server.get().checkSlotCopy(leader, slots, by);
    }
}
