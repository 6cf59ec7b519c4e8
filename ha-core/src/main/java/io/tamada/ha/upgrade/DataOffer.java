package io.tamada.ha.upgrade;

import io.tamada.ha.model.ControlData;
import io.tamada.ha.upgrade.UpgradeRecord.Checkpoint;
import java.util.Comparator;
import org.jspecify.annotations.Nullable;

/// The intact data with which a member could take over.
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
    }
}
