package io.tamada.ha.dcs;

import io.tamada.ha.model.ClusterView;

/// The result of reading the DCS.
public sealed interface ReadResult {

    /// The read succeeded.
    record Seen(ClusterView view) implements ReadResult {}

    /// The DCS did not respond in time, or its response cannot be trusted.
    record Unknown(String problem) implements ReadResult {}
}
