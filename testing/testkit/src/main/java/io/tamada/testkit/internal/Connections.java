package io.tamada.testkit.internal;

import io.tamada.ha.dcs.DcsConnection;
import io.tamada.ha.dcs.DcsProvider;
import io.tamada.ha.model.ClusterSettings;
import io.tamada.ha.model.ConfigDocument;
import io.tamada.ha.time.Deadline;
import io.tamada.ha.time.SystemTime;
import io.tamada.ha.time.TimeSource;
import java.time.Duration;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Opens a tool's connection to a DCS, with the default timings.
public final class Connections {

    private static final TimeSource TIME = new SystemTime.WithoutSuspendTime();

    private Connections() {}

    public static DcsConnection.Context context(ConfigDocument section, String namespace) {
        return new DcsConnection.Context(
                section, namespace, ClusterSettings.of(ConfigDocument.EMPTY).timings(), TIME);
    }

    /// Lists the clusters in `/service` over a connection of its own.
    public static DcsConnection.Listing list(
            DcsProvider provider, Map<String, ? extends @Nullable Object> section)
            throws InterruptedException {
        try (DcsConnection connection =
                provider.connect(context(ConfigDocument.of(section), "/service"))) {
            return connection.clusters(
                    Deadline.after(TIME, Eventually.scaled(Duration.ofSeconds(20))));
        }
    }
}
