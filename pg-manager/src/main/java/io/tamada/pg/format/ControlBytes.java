package io.tamada.pg.format;

import io.tamada.ha.model.ControlData;
import io.tamada.ha.model.Lsn;
import io.tamada.ha.model.SystemId;
import io.tamada.ha.model.Timeline;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.stream.IntStream;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/// Decodes the control file during the shutdown of a primary, so that `pg_controldata` need not run
/// while clients wait.
///
/// It does not rely on a fixed layout. It starts from bytes that `pg_controldata` has already
/// decoded, and accepts new ones only if their checksum is valid and nothing has changed but the
/// state and the checkpoint. Without such bytes, it decodes only a completed shutdown, whose values
/// confirm the layout.
final class ControlBytes {

    private static final int STATE = 16;
    private static final int CHECKPOINT = 32;

    /// The offset at which the copy of the checkpoint record and the unlogged LSN have ended in
    /// every version.
    private static final int CHECKPOINT_COPY_END = 136;

    private static final int SHUT_DOWN = 1;
    private static final int SHUTTING_DOWN = 3;
    private static final int IN_PRODUCTION = 6;

    private final ByteBuffer known;
    private final ControlData control;
    private final int checksumAt;

    private ControlBytes(ByteBuffer known, ControlData control, int checksumAt) {
        this.known = known;
        this.control = control;
        this.checksumAt = checksumAt;
    }

    /// @return null unless these are the bytes of a running primary in the expected layout
    static @Nullable ControlBytes ofPrimary(ByteBuffer bytes, ControlData control) {
        ByteBuffer known = bytes.duplicate().order(ByteOrder.nativeOrder());
        if (known.limit() < CHECKPOINT_COPY_END
                || control.state() != ControlData.State.IN_PRODUCTION
                || control.minRecoveryEnd() != null
                || known.getInt(STATE) != IN_PRODUCTION
                || known.getLong(CHECKPOINT) != control.checkpoint().value()) {
            return null;
        }
        for (int at = CHECKPOINT_COPY_END;
                at + Integer.BYTES <= known.limit();
                at += Integer.BYTES) {
            if (hasChecksumAt(known, at)) {
                return new ControlBytes(known, control, at);
            }
        }
        return null;
    }

    /// Decodes the control file of a primary that has shut down, without the positions of its
    /// shutdown record; null if the bytes are anything else. The layout is confirmed by the fact
    /// that a shutdown checkpoint is its own REDO location.
    ///
    /// The data counts as rewindable, because `pg_rewind` checks that itself.
    static @Nullable ControlData ofShutdown(ByteBuffer bytes) {
        ByteBuffer now = bytes.duplicate().order(ByteOrder.nativeOrder());
        if (!hasChecksum(now)
                || now.getInt(STATE) != SHUT_DOWN
                || now.getLong(CHECKPOINT) != now.getLong(timelineAt(now) - Long.BYTES)) {
            return null;
        }
        return new ControlData(
                new SystemId(Long.toUnsignedString(now.getLong(0))),
                ControlData.State.SHUT_DOWN,
                Lsn.of(now.getLong(CHECKPOINT)),
                Timeline.of(now.getInt(timelineAt(now))),
                null,
                null,
                true,
                null);
    }

    /// Whether the bytes are a control file of any version.
    static boolean hasChecksum(ByteBuffer bytes) {
        ByteBuffer ordered = bytes.duplicate().order(ByteOrder.nativeOrder());
        return IntStream.iterate(
                        CHECKPOINT_COPY_END,
                        at -> at + Integer.BYTES <= ordered.limit(),
                        at -> at + Integer.BYTES)
                .anyMatch(at -> hasChecksumAt(ordered, at));
    }

    private static boolean hasChecksumAt(ByteBuffer bytes, int at) {
        CRC32C sum = new CRC32C();
        sum.update(bytes.slice(0, at));
        return (int) sum.getValue() == bytes.getInt(at);
    }

    /// Decodes the control file of the same primary during or after its shutdown, without the
    /// positions of its shutdown record; null if the bytes are anything else.
    @Nullable ControlData atShutdown(ByteBuffer bytes) {
        ByteBuffer now = bytes.duplicate().order(ByteOrder.nativeOrder());
        if (now.limit() != known.limit()
                || !hasChecksumAt(now, checksumAt)
                || !isUnchanged(now, 0, STATE)
                || !isUnchanged(now, CHECKPOINT_COPY_END, checksumAt)
                || (now.getInt(STATE) != SHUT_DOWN && now.getInt(STATE) != SHUTTING_DOWN)
                || !isOnSameTimeline(now)) {
            return null;
        }
        return new ControlData(
                control.systemId(),
                now.getInt(STATE) == SHUT_DOWN
                        ? ControlData.State.SHUT_DOWN
                        : ControlData.State.SHUTTING_DOWN,
                Lsn.of(now.getLong(CHECKPOINT)),
                control.timeline(),
                null,
                null,
                control.rewindable(),
                null);
    }

    /// Before PostgreSQL 11, the location of the previous checkpoint precedes the record.
    private static int timelineAt(ByteBuffer bytes) {
        int version = bytes.getInt(Long.BYTES);
        return version < 1100 ? 56 : 48;
    }

    private boolean isOnSameTimeline(ByteBuffer now) {
        int at = timelineAt(known);
        return known.getInt(at) == control.timeline().value() && now.getInt(at) == known.getInt(at);
    }

    private boolean isUnchanged(ByteBuffer now, int from, int to) {
        return now.slice(from, to - from).equals(known.slice(from, to - from));
    }
}
