package io.tamada.ha.model;

import io.tamada.ha.model.Alarm.Severity;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/// The former name of [Finding], which remains until its users are renamed. New code uses that.
public sealed interface Problem permits Finding {

    AlarmCode code();

    Severity severity();

    String subject();

    String message();

    String remedy();

    String text();

    Finding about(String other);

    Finding as(Severity other);

    Alarm since(@Nullable Instant time);
}
