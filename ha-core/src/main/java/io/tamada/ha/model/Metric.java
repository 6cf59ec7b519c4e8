package io.tamada.ha.model;

import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;

/// One sample of a member's metrics, as in `GET /metrics`.
///
/// @param counter whether it is a counter rather than a gauge
/// @param labels `scope`, `name` and those of the metric
public record Metric(
        String name, String help, boolean counter, Map<String, String> labels, double value) {
    public Metric {
        labels = Collections.unmodifiableMap(new LinkedHashMap<>(labels));
    }
}
