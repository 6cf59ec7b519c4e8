package io.tamada.operations.protocol;

import io.tamada.ha.model.Lsn;
import io.tamada.ha.upgrade.DataOffer;
import io.tamada.ha.upgrade.UpgradeRecord.Checkpoint;
import io.tamada.operations.protocol.JsonBinding.OmitNulls;
import org.jspecify.annotations.Nullable;

/// The response to `GET /upgrade`: what only a member's host knows about a major upgrade.
///
/// @param binDir the programs that the member uses; null if its configuration names them
/// @param cloneBytes the size of a clone of this member; null unless the held standby needs one
/// @param freeBytes null if it is unknown
/// @param wayBack whether the member could take over with `oldData`
/// @param wayForward whether it could take over with `newData`
@OmitNulls
public record UpgradeFacts(
        @Nullable String binDir,
        @Nullable Long cloneBytes,
        @Nullable Long freeBytes,
        Data newData,
        Data oldData,
        boolean wayBack,
        boolean wayForward) {

    public static final UpgradeFacts NONE = of(DataOffer.NONE, null, null, null);

    /// The JSON form of a [DataOffer.Copy]. Release 0.2.0 reports no position.
    @OmitNulls
    public record Data(@Nullable String end, @Nullable Boolean primary) {

        static Data of(DataOffer.@Nullable Copy copy) {
            return copy == null
                    ? new Data(null, null)
                    : new Data(copy.end().toString(), copy.primary());
        }

        DataOffer.Copy copy() {
            return new DataOffer.Copy(
                    end == null ? new Checkpoint(0, Lsn.ZERO) : Checkpoint.parse(end),
                    Boolean.TRUE.equals(primary));
        }
    }

    public static UpgradeFacts of(
            DataOffer offer,
            @Nullable String binDir,
            @Nullable Long cloneBytes,
            @Nullable Long freeBytes) {
        return new UpgradeFacts(
                binDir,
                cloneBytes,
                freeBytes,
                Data.of(offer.upgraded()),
                Data.of(offer.old()),
                offer.old() != null,
                offer.upgraded() != null);
    }

    /// @throws IllegalArgumentException if a position is invalid
    public DataOffer offer() {
        return new DataOffer(wayBack ? oldData.copy() : null, wayForward ? newData.copy() : null);
    }
}
