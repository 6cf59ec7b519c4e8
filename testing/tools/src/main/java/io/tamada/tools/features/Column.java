package io.tamada.tools.features;

import io.tamada.tools.Backend;

/// A backend and the size of the input.
record Column(Backend backend, boolean isLarge) {

    private static final String LARGE = "large";

    /// @param name a backend, or `large` for the large input on etcd
    static Column named(String name) {
        return name.equals(LARGE)
                ? new Column(Backend.ETCD, true)
                : new Column(Backend.named(name), false);
    }

    String title() {
        return backend.label() + (isLarge ? ", " + LARGE : "");
    }

    /// Patroni's Raft backend is deprecated, and its library is not among the test servers.
    boolean hasPatroni() {
        return backend != Backend.RAFT;
    }

    /// The rows of a query's result.
    int rows() {
        return isLarge ? 100_000 : 1;
    }

    /// The scale of pgbench's tables; each unit takes 15 MB.
    int scale() {
        return isLarge ? 20 : 0;
    }

    /// The additional parameters in the dynamic configuration.
    int parameters() {
        return isLarge ? 500 : 0;
    }
}
