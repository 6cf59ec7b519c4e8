package io.tamada.client;

import io.tamada.client.ClientException.InvalidRequest;
import io.tamada.dcs.internal.Timestamps;
import io.tamada.ha.limits.ReplicationChoice;
import io.tamada.ha.model.ConfigDocument;
import io.tamada.operations.config.EmptyConfig;
import java.time.OffsetDateTime;
import java.time.ZoneId;
import java.util.Optional;

/// Interprets what a user has written in the same way as `tamadactl`.
public final class UserInput {

    private UserInput() {}

    /// Parses the time of a scheduled switchover or restart, in ISO 8601 or another common format.
    ///
    /// @param zone applies if the text has no offset
    /// @throws InvalidRequest if the text is not a time
    public static OffsetDateTime scheduledTime(String text, ZoneId zone) {
        Optional<OffsetDateTime> time =
                Timestamps.lacksZone(text)
                        ? Timestamps.parseWithOffset(text.strip() + " +00:00")
                                .map(local -> local.atZoneSimilarLocal(zone).toOffsetDateTime())
                        : Timestamps.parseWithOffset(text);
        return time.orElseThrow(() ->
                new InvalidRequest(
                        Reason.INVALID_REQUEST,
                        "Unable to parse scheduled timestamp (%s). It should be in an unambiguous format (e.g. ISO 8601)"
                                .formatted(text)));
    }

    /// Returns the dynamic configuration that results if a user's file replaces the present one. A
    /// file that does not name `synchronous_mode` keeps the present mode and its settings.
    ///
    /// @throws InvalidRequest if the file has no settings
    public static ConfigDocument replacement(ConfigDocument present, ConfigDocument file) {
        String objection = EmptyConfig.objection(present, file);
        if (objection != null) {
            throw new InvalidRequest(Reason.INVALID_CONFIG, objection);
        }
        return ReplicationChoice.withCurrentMode(present, file);
    }
}
