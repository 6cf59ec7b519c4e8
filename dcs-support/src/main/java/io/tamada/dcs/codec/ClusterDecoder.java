package io.tamada.dcs.codec;

import io.tamada.dcs.Json;
import io.tamada.dcs.JsonException;
import io.tamada.dcs.KeyPaths;
import io.tamada.dcs.KeyValueStore;
import io.tamada.ha.dcs.DcsKey;
import io.tamada.ha.limits.ConfigLimit;
import io.tamada.ha.limits.Input;
import io.tamada.ha.model.ClusterStatus;
import io.tamada.ha.model.ClusterView;
import io.tamada.ha.model.ConfigDocument;
import io.tamada.ha.model.FailoverRequest;
import io.tamada.ha.model.FailsafeList;
import io.tamada.ha.model.Initialization;
import io.tamada.ha.model.LeaderKey;
import io.tamada.ha.model.MemberName;
import io.tamada.ha.model.MemberStatus;
import io.tamada.ha.model.SyncState;
import io.tamada.ha.model.TimelineHistory;
import io.tamada.ha.model.Versioned;
import io.tamada.ha.model.internal.Errors;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Decodes a cluster's keys repeatedly, and reuses the result for keys that are unchanged since the
/// last call.
///
/// Thread-safe. Several connections to the same cluster can share one instance.
public final class ClusterDecoder {

    /// A decoded entry.
    ///
    /// @param addToView adds the entry to a view
    /// @param problems the errors found in the entry
    private record Decoded(
            KeyValueStore.Entry entry,
            Consumer<ClusterView.Builder> addToView,
            List<String> problems) {}

    /// The entries of the last read, by relative key. The map is replaced as a whole.
    private volatile Map<String, Decoded> last = Map.of();

    /// Creates a decoder with an empty cache.
    public ClusterDecoder() {
        // No initialization is needed.
    }

    /// Decodes a cluster's keys, given by their relative names. Unknown keys are ignored.
    public ClusterView decode(Collection<KeyValueStore.Entry> entries) {
        Map<String, Decoded> before = last;
        Map<String, Decoded> now = new TreeMap<>();
        for (KeyValueStore.Entry entry : entries) {
            Decoded known = before.get(entry.key());
            now.put(
                    entry.key(),
                    known != null && known.entry().equals(entry) ? known : decoded(entry));
        }
        last = now;
        boolean usesLegacyOptime = !now.containsKey(KeyPaths.key(DcsKey.STATUS));
        List<String> problems = new ArrayList<>();
        ClusterView.Builder view = ClusterView.builder();
        now.forEach((key, decoded) -> {
            if (usesLegacyOptime || !key.equals(KeyPaths.LEGACY_OPTIME)) {
                decoded.addToView().accept(view);
                problems.addAll(decoded.problems());
            }
        });
        return view.problems(problems).build();
    }

    private static Decoded decoded(KeyValueStore.Entry entry) {
        List<String> problems = new ArrayList<>();
        DcsKey key = KeyPaths.parse(entry.key());
        // Garbled `config`, member and `failover` keys are ignored below. The other keys are still
        // decoded: they can only prevent a promotion, and a garbled name does that better than a
        // missing key.
        if (key != null && Input.isGarbled(entry.value())) {
            problems.add(entry.key() + ": not valid UTF-8");
        }
        Consumer<ClusterView.Builder> meaning =
                switch (key) {
                    case DcsKey.Single single -> single(single, entry, problems);
                    case DcsKey.Member(MemberName name) -> {
                        MemberStatus member =
                                Input.isGarbled(entry.value())
                                        ? MemberCodec.unknown(name)
                                        : MemberCodec.decode(name, entry.value(), problems);
                        yield view -> view.member(member);
                    }
                    case null ->
                            entry.key().equals(KeyPaths.LEGACY_OPTIME)
                                    ? status(entry, problems)
                                    : _ -> {};
                };
        return new Decoded(entry, meaning, List.copyOf(problems));
    }

    private static Consumer<ClusterView.Builder> single(
            DcsKey.Single key, KeyValueStore.Entry entry, List<String> problems) {
        String text = entry.value();
        return switch (key) {
            case INITIALIZE -> {
                Initialization read = Initialization.parse(text, entry.revision());
                if (read instanceof Initialization.Unreadable) {
                    problems.add("initialize: neither empty nor a system identifier");
                }
                yield view -> view.initialization(read);
            }
            case CONFIG -> {
                Versioned<ConfigDocument> config =
                        Input.isGarbled(text) ? null : versioned(document(entry, problems), entry);
                ConfigDocument unread = config == null ? UnreadConfigCodec.decode(text) : null;
                yield view -> view.config(config).unreadConfig(unread);
            }
            case UPGRADE -> {
                Versioned<ConfigDocument> upgrade = versioned(document(entry, problems), entry);
                yield view -> view.upgrade(upgrade);
            }
            case LEADER -> {
                LeaderKey leader = leader(entry, problems);
                yield view -> view.leader(leader);
            }
            case STATUS -> status(entry, problems);
            case SYNC -> {
                Versioned<SyncState> sync =
                        new Versioned<>(SyncCodec.decode(text, problems), entry.revision());
                yield view -> view.sync(sync);
            }
            case FAILOVER -> {
                Versioned<FailoverRequest> failover =
                        Input.isGarbled(text)
                                ? null
                                : versioned(FailoverCodec.decode(text, problems), entry);
                yield view -> view.failover(failover);
            }
            case HISTORY -> {
                TimelineHistory history = HistoryCodec.decode(text, problems);
                yield view -> view.history(history);
            }
            case FAILSAFE -> {
                Versioned<FailsafeList> failsafe =
                        new Versioned<>(FailsafeCodec.decode(text, problems), entry.revision());
                yield view -> view.failsafe(failsafe);
            }
        };
    }

    private static Consumer<ClusterView.Builder> status(
            KeyValueStore.Entry entry, List<String> problems) {
        ClusterStatus status = StatusCodec.decode(entry.key(), entry.value(), problems);
        return view -> view.status(status);
    }

    private static <T> @Nullable Versioned<T> versioned(
            @Nullable T value, KeyValueStore.Entry entry) {
        return value == null ? null : new Versioned<>(value, entry.revision());
    }

    private static @Nullable ConfigDocument document(
            KeyValueStore.Entry entry, List<String> problems) {
        try {
            Map<String, @Nullable Object> tree = Json.parseObject(entry.value());
            if (!ConfigLimit.isReadable(tree)) {
                throw new JsonException("JSON: more values than the limit allows");
            }
            return ConfigDocument.of(tree);
        } catch (JsonException e) {
            problems.add(entry.key() + ": " + Errors.text(e));
            return null;
        }
    }

    private static LeaderKey leader(KeyValueStore.Entry entry, List<String> problems) {
        MemberName name = ClusterCodec.name(entry.value());
        if (name == null) {
            problems.add("leader: not a valid member name");
            return LeaderKey.free();
        }
        return new LeaderKey.HeldBy(
                name, entry.revision(), entry.session() == null ? "" : entry.session());
    }
}
