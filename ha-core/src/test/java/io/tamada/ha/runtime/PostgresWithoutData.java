package io.tamada.ha.runtime;

import io.tamada.ha.dcs.Subscription;
import io.tamada.ha.model.LocalPostgres;
import io.tamada.ha.model.Upstream;
import io.tamada.ha.port.Divergence;
import io.tamada.ha.port.OrderResult;
import io.tamada.ha.port.PostgresControl;
import io.tamada.ha.port.PostgresOrder;
import io.tamada.ha.port.PostgresTask;
import io.tamada.ha.port.TaskProgress;
import io.tamada.ha.port.TaskResult;
import io.tamada.ha.time.Deadline;

/// A PostgreSQL control that reports no data and performs no operations.
class PostgresWithoutData implements PostgresControl {
    @Override
    public LocalPostgres look(Deadline by) {
        return new LocalPostgres.NoData(null);
    }

    @Override
    public OrderResult apply(PostgresOrder order, Deadline by) {
        return OrderResult.DONE;
    }

    @Override
    public TaskResult run(PostgresTask task, TaskProgress progress) {
        return TaskResult.success();
    }

    @Override
    public Divergence divergenceFrom(Upstream source, Deadline by) {
        return new Divergence.None();
    }

    @Override
    public boolean fence(Deadline by) {
        return true;
    }

    @Override
    public Subscription onChange(Runnable wakeUp) {
        return () -> {};
    }

    @Override
    public void close() {}
}
