package io.tamada.ha.policy;

import io.tamada.ha.model.ClusterView;

/// The result of reading the DCS: `Seen` with its state, or `Silent` with the reason why it is
/// unreachable.
public sealed interface StoreAnswer {

    record Seen(ClusterView view) implements StoreAnswer {}

    record Silent(String problem) implements StoreAnswer {}
}
