package io.tamada.operations.journal;

import io.tamada.dcs.JsonException;
import io.tamada.ha.dcs.HeldLease;
import io.tamada.ha.dcs.LeaseGrant;
import io.tamada.ha.journal.RecordedDecision;
import io.tamada.ha.model.ClusterSettings;
import io.tamada.ha.model.ConfigDocument;
import io.tamada.ha.model.internal.ConfigSecrets;
import io.tamada.ha.model.internal.MemberExtras;
import io.tamada.ha.policy.Memory;
import io.tamada.ha.policy.Observation;
import io.tamada.ha.port.PostgresFacts;
import io.tamada.operations.protocol.JsonBinding;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Converts HA decisions and their inputs to and from JSON trees, for journal dumps.
///
/// Dynamic configuration values whose names suggest a secret are masked. Later releases can read
/// the result, but earlier ones cannot.
public final class ObservationCodec {

    private static final Pattern SECRET =
            Pattern.compile("(?i).*(pass|secret|token|credential|private_key|dsn|conninfo).*");

    private final JsonBinding tree;

    private ObservationCodec(Leases leases, Map<String, Object> defaults) {
        this.tree = JsonBinding.forJournal(defaults);
        tree.with(HeldLease.class, this::lease, map -> lease(map, leases))
                .with(
                        PostgresFacts.class,
                        facts -> FlatFacts.write(facts, tree),
                        map -> FlatFacts.read(map, tree))
                .with(MemberExtras.class, extras -> masked(extras.document()), MemberExtras::parse)
                .with(ConfigDocument.class, config -> masked(config.root()), ConfigDocument::of)
                .with(
                        ClusterSettings.class,
                        settings -> masked(settings.document().root()),
                        map -> ClusterSettings.of(ConfigDocument.of(map)));
    }

    /// Recreates a lease from its recorded form.
    @FunctionalInterface
    public interface Leases {
        /// Creates the lease.
        ///
        /// @throws IllegalArgumentException if this factory cannot create leases
        HeldLease of(LeaseGrant grant, long leaseExpiryNanos);
    }

    /// Returns a codec that only writes.
    public static ObservationCodec writing() {
        return new ObservationCodec(
                (_, _) -> {
                    throw new IllegalArgumentException("a write-only codec cannot read a lease");
                },
                Map.of());
    }

    /// Returns a codec that also reads, for the replay of a journal.
    ///
    /// @param defaults the values of components that a journal lacks, by names such as
    ///   `Memory.upgrade`
    public static ObservationCodec reading(Leases leases, Map<String, Object> defaults) {
        return new ObservationCodec(leases, defaults);
    }

    public Map<String, @Nullable Object> write(RecordedDecision decision) {
        Map<String, @Nullable Object> result = EntryCodec.write(decision.entry());
        result.put("observation", observation(decision.seen()));
        return result;
    }

    public Object observation(Observation seen) {
        return FlatFacts.flattened(
                (Map<?, ?>) Objects.requireNonNull(tree.write(seen, Observation.class)));
    }

    public Object memory(Memory memory) {
        return Objects.requireNonNull(tree.write(memory, Memory.class));
    }

    /// Reads an observation.
    ///
    /// @throws JsonException if the tree is not an observation
    public Observation read(Object observation) {
        if (tree.read(FlatFacts.nested(observation), Observation.class)
                instanceof Observation seen) {
            return seen;
        }
        throw new JsonException("JSON: an observation was expected");
    }

    private static Object masked(Object tree) {
        return switch (tree) {
            case Map<?, ?> map -> {
                Map<String, @Nullable Object> result = new LinkedHashMap<>();
                map.forEach((key, value) -> {
                    boolean secret = SECRET.matcher(key.toString()).matches();
                    result.put(
                            key.toString(), value == null ? null : secret ? "***" : masked(value));
                });
                yield result;
            }
            case List<?> items -> items.stream().map(ObservationCodec::masked).toList();
            case String text -> ConfigSecrets.masked(text);
            default -> tree;
        };
    }

    private Map<String, @Nullable Object> lease(HeldLease lease) {
        Map<String, @Nullable Object> result = new LinkedHashMap<>();
        result.put("grant", tree.write(lease.grant(), LeaseGrant.class));
        result.put("edgeNanos", lease.expiryNanos());
        return result;
    }

    private HeldLease lease(Map<?, ?> map, Leases leases) {
        if (tree.read(map.get("grant"), LeaseGrant.class) instanceof LeaseGrant grant
                && map.get("edgeNanos") instanceof Number leaseExpiry) {
            return leases.of(grant, leaseExpiry.longValue());
        }
        throw new JsonException("JSON: a lease was expected");
    }
}
