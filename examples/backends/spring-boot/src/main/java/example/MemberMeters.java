package example;

import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tag;
import io.tamada.ha.model.Metric;
import io.tamada.node.TamadaNode;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.stereotype.Component;

/// Copies the member's metrics into the application's Micrometer registry.
@Component
class MemberMeters {

    private record Series(String name, Map<String, String> labels) {}

    private final TamadaNode node;
    private final MeterRegistry registry;
    private final Map<Series, Double> values = new ConcurrentHashMap<>();
    private final Map<Series, Meter> meters = new HashMap<>();

    MemberMeters(TamadaNode node, MeterRegistry registry) {
        this.node = node;
        this.registry = registry;
    }

    @Scheduled(fixedDelay = 5000)
    void refresh() throws InterruptedException {
        Map<Series, Meter> gone = new HashMap<>(meters);
        for (Metric metric : node.metrics()) {
            Series series = new Series(metric.name(), metric.labels());
            values.put(series, metric.value());
            meters.computeIfAbsent(series, _ -> register(series, metric));
            gone.remove(series);
        }
        // The series of an alarm ends with the alarm.
        gone.values().forEach(registry::remove);
        meters.keySet().removeAll(gone.keySet());
        values.keySet().removeAll(gone.keySet());
    }

    private Meter register(Series series, Metric metric) {
        List<Tag> tags =
                series.labels().entrySet().stream().map(l -> Tag.of(l.getKey(), l.getValue())).toList();
        // The Prometheus registry appends _total to a counter's name, which would rename Patroni's WAL positions.
        return metric.counter() && metric.name().endsWith("_total")
                ? FunctionCounter.builder(series.name(), values, all -> all.getOrDefault(series, 0.0))
                        .description(metric.help())
                        .tags(tags)
                        .register(registry)
                : Gauge.builder(series.name(), () -> values.get(series))
                        .description(metric.help())
                        .tags(tags)
                        .register(registry);
    }
}
