package io.tamada.simulator.sweep;

import java.util.Map;

/// A replication mode, with or without strict mode.
enum Mode {
    ASYNCHRONOUS("off", false),
    PRIORITY("on", false),
    PRIORITY_STRICT("on", true),
    QUORUM("quorum", false),
    QUORUM_STRICT("quorum", true);

    private final String value;
    private final boolean strict;

    Mode(String value, boolean strict) {
        this.value = value;
        this.strict = strict;
    }

    boolean isStrict() {
        return strict;
    }

    boolean isQuorum() {
        return value.equals("quorum");
    }

    Map<String, Object> settings() {
        return Map.of("synchronous_mode", value, "synchronous_mode_strict", strict);
    }
}
