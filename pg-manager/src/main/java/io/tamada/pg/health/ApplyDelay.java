package io.tamada.pg.health;

import io.tamada.dcs.peer.MemberObservations;
import io.tamada.ha.model.Finding;
import io.tamada.ha.model.internal.Values;
import java.sql.SQLException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Reads the `recovery_min_apply_delay` of a standby.
final class ApplyDelay implements ServerCheck {

    private static final String PARAMETER = "recovery_min_apply_delay";

    /// Null on a primary, and on a standby that replays at once.
    private volatile @Nullable String delay;

    @Override
    public String id() {
        return PARAMETER;
    }

    @Override
    public List<Finding> run(CheckedServer server) throws SQLException {
        delay = server.isPrimary() ? null : read(server);
        return List.of();
    }

    /// Before PostgreSQL 12, recovery settings cannot be queried.
    private static @Nullable String read(CheckedServer server) throws SQLException {
        String value =
                server.version() >= 120_000
                        ? server.sql().one("SHOW " + PARAMETER)
                        : server.files().recoverySetting(PARAMETER);
        return Values.scaled(value, Values.MICROS, 1000).orElse(0) > 0 ? value : null;
    }

    @Override
    public void addTo(MemberObservations.Builder observations) {
        observations.applyDelay(delay);
    }
}
