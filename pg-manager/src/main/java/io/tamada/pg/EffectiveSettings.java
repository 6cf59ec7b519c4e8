package io.tamada.pg;

import io.tamada.ha.model.ClusterSettings;
import io.tamada.ha.model.internal.Errors;
import io.tamada.pg.settings.ServerSettings;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The settings that are in effect, which every component reads when it needs them.
final class EffectiveSettings implements Supplier<ServerSettings> {

    private static final System.Logger LOG = System.getLogger(EffectiveSettings.class.getName());

    private final Function<ClusterSettings, @Nullable ServerSettings> effective;
    private volatile ServerSettings local;
    private volatile ServerSettings current;

    /// @param effective computes the effective settings; null to merge the local settings into the
    ///   dynamic configuration
    EffectiveSettings(
            ServerSettings local,
            @Nullable Function<ClusterSettings, @Nullable ServerSettings> effective) {
        this.effective = effective == null ? this::mergeWithDynamic : effective;
        this.local = local;
        current = local;
    }

    @Override
    public ServerSettings get() {
        return current;
    }

    void replaceLocal(ServerSettings settings) {
        use(settings);
        local = settings;
    }

    /// Applies a dynamic configuration. Keeps the current settings if it is invalid.
    void applyDynamic(ClusterSettings cluster) {
        ServerSettings wanted = effective.apply(cluster);
        if (wanted != null) {
            use(wanted);
        }
    }

    private @Nullable ServerSettings mergeWithDynamic(ClusterSettings cluster) {
        try {
            return local.mergedWith(cluster.document().section("postgresql"));
        } catch (IllegalArgumentException e) {
            LOG.log(
                    System.Logger.Level.ERROR,
                    "Cannot apply the dynamic configuration: {0}",
                    Errors.text(e));
            return null;
        }
    }

    private void use(ServerSettings settings) {
        if (!settings.dataDir.equals(current.dataDir)) {
            throw new IllegalArgumentException(
                    "postgresql.data_dir: cannot change from "
                            + current.dataDir
                            + " to "
                            + settings.dataDir
                            + " while the agent is running");
        }
        current = settings;
    }
}
