package io.tamada.ha.model;

import java.time.Instant;
import org.jspecify.annotations.Nullable;

/// Something that needs an operator. Its source reports it for as long as it lasts, and the agent
/// publishes it as an [Alarm].
///
/// @param message what is wrong, with the real error
/// @param remedy what to do; empty if the source gives only a text
public record Problem(AlarmCode code, String message, String remedy) {

    /// Returns the message and the remedy as one sentence.
    public String text() {
        return remedy.isEmpty() ? message : message + "; " + remedy;
    }

    /// Returns this problem as an alarm that began at the given time, which is null if unknown.
    public Alarm since(@Nullable Instant time) {
        return new Alarm(code.id(), code.severity(), time, message, remedy);
    }
}
