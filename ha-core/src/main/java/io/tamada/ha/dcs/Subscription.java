package io.tamada.ha.dcs;

/// A registration for notifications. Closing it is idempotent.
public interface Subscription extends AutoCloseable {

    @Override
    void close();
}
