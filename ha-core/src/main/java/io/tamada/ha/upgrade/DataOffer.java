package io.tamada.ha.upgrade;

import io.tamada.ha.model.ConfigDocument;
import io.tamada.ha.model.ControlData;
import io.tamada.ha.model.Lsn;
import io.tamada.ha.upgrade.UpgradeRecord.Checkpoint;
import java.util.Comparator;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The intact data with which a member could take over: the response to `GET /upgrade`.
///
/// @param old the data of the old version; null for none
/// @param upgraded the data of the new version; null for none
public record DataOffer(@Nullable Copy old, @Nullable Copy upgraded) {
    public static final DataOffer NONE = new DataOffer(null, null);

    /// The latest position of one data directory, according to its control file.
    ///
    /// @param primary whether the data is that of the primary that wrote this timeline, and so
    ///   contains all of it
    public record Copy(Checkpoint end, boolean primary) {
        static final Comparator<Copy> ORDER =
                Comparator.<Copy>comparingInt(copy -> copy.end.timeline())
                        .thenComparing(Copy::primary)
                        .thenComparing(copy -> copy.end.at());

        public static Copy of(ControlData control) {
            return new Copy(
                    new Checkpoint(control.latestTimeline().value(), control.latestPosition()),
                    control.state().wasPrimary());
        }

        private Map<String, Object> document() {
            return Map.of("end", end.toString(), "primary", primary);
        }

        /// Release 0.2.0 reports no position.
        private static Copy parse(ConfigDocument in) {
            return new Copy(
                    in.at("end") instanceof String end
                            ? Checkpoint.parse(end)
                            : new Checkpoint(0, Lsn.ZERO),
                    Boolean.TRUE.equals(in.at("primary")));
        }
    }

    /// Returns the JSON form.
    public Map<String, Object> document() {
        return Map.of(
                "way_back",
                old != null,
                "way_forward",
                upgraded != null,
                "old_data",
                old == null ? Map.of() : old.document(),
                "new_data",
                upgraded == null ? Map.of() : upgraded.document());
    }

    /// Reads the JSON form.
    ///
    /// @throws IllegalArgumentException if a position is invalid
    public static DataOffer parse(ConfigDocument in) {
        return new DataOffer(
                Boolean.TRUE.equals(in.at("way_back")) ? Copy.parse(in.section("old_data")) : null,
                Boolean.TRUE.equals(in.at("way_forward"))
                        ? Copy.parse(in.section("new_data"))
                        : null);
    }
}
