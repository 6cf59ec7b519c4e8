package io.tamada.client.internal.config;

import io.tamada.client.ClientException.InvalidRequest;
import io.tamada.client.ConfigRevision;
import io.tamada.client.Reason;
import io.tamada.client.internal.ClusterAccess;
import io.tamada.client.internal.MemberApi;
import io.tamada.client.internal.Refusal;
import io.tamada.client.internal.RestReply;
import io.tamada.dcs.internal.Timestamps;
import io.tamada.ha.model.ClusterSettings;
import io.tamada.ha.model.ConfigDocument;
import io.tamada.ha.model.MemberStatus;
import io.tamada.ha.model.internal.ConfigSecrets;
import io.tamada.operations.protocol.ErrorCode;
import io.tamada.operations.protocol.HistoryEntry;
import io.tamada.operations.protocol.JsonBinding;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Reads the history of the dynamic configuration, which the members keep.
public record ConfigHistoryReader(ClusterAccess access) {

    private static final Duration TIMEOUT = Duration.ofSeconds(3);

    /// One member's history of the configuration.
    ///
    /// @param revisions newest first; empty if the member has returned none
    private record MemberConfigHistory(
            MemberStatus member, RestReply reply, List<ConfigRevision> revisions) {

        Instant previousTime() {
            return revisions.size() < 2 ? Instant.MIN : revisions.get(1).time();
        }

        List<String> lastChange() {
            return revisions.getFirst().changes();
        }
    }

    /// Makes every member record the current configuration in its history. Changes in quick
    /// succession would otherwise be recorded as one.
    public void recordCurrent() {
        var _ = MemberApi.concurrently(access.dcs().read().members(), this::askHistory);
    }

    /// @throws InvalidRequest if no member keeps a history
    public List<ConfigRevision> history() {
        return bestHistory().revisions();
    }

    /// Returns the configuration as it was `steps` changes ago. The `pause` setting is left as it
    /// is.
    ///
    /// @param ask takes the name and the masked value of a setting whose secret has changed since,
    ///   and returns the secret; null if there is no user to ask
    /// @throws InvalidRequest if no member remembers it, it would promote or demote the cluster, or
    ///   a secret is missing
    public ConfigDocument previous(
            ConfigDocument current, int steps, @Nullable UnaryOperator<String> ask) {
        ConfigDocument masked = masked(current, steps);
        List<ConfigSecrets.SecretLocation> missing = ConfigSecrets.missing(masked, current);
        if (missing.isEmpty()) {
            return masked;
        }
        if (ask == null) {
            throw new InvalidRequest(
                    Reason.INVALID_REQUEST, ConfigSecrets.missingSecretsMessage(missing));
        }
        return ConfigSecrets.replaced(
                masked, (place, value) -> missing.contains(place) ? filled(place, ask) : value);
    }

    private static String filled(ConfigSecrets.SecretLocation place, UnaryOperator<String> ask) {
        String[] parts = place.masked().split(Pattern.quote(ConfigSecrets.MASK), -1);
        StringBuilder value = new StringBuilder(parts[0]);
        for (int i = 1; i < parts.length; i++) {
            String number = parts.length > 2 ? ", secret " + i : "";
            String secret =
                    ask.apply("%s (%s)%s".formatted(place.setting(), place.masked(), number));
            if (secret.isEmpty()) {
                throw new InvalidRequest(
                        Reason.INVALID_REQUEST,
                        "Nothing was changed, because no secret was given for " + place.setting());
            }
            value.append(secret).append(parts[i]);
        }
        return value.toString();
    }

    private ConfigDocument masked(ConfigDocument current, int steps) {
        MemberConfigHistory best = bestHistory();
        var body = Map.of("config", current.root(), "steps", steps, "masked", true);
        RestReply reply =
                access.api().call(best.member(), "POST", "config-previous", body, MemberApi.SHORT);
        if (reply.statusOrZero() == 404) {
            throw new InvalidRequest(
                    Reason.INVALID_REQUEST,
                    "Cannot undo %d of the changes: the history has only %d"
                            .formatted(steps, best.revisions().size() - 1));
        }
        ConfigDocument previous = reply.config();
        if (previous == null) {
            throw new InvalidRequest(
                    Refusal.of(reply, "").reason(),
                    "Could not get the earlier configuration from %s: %s"
                            .formatted(best.member().name(), reply.details()));
        }

        if (ClusterSettings.of(previous).isStandbyCluster()
                != ClusterSettings.of(current).isStandbyCluster()) {
            throw new InvalidRequest(
                    Reason.INVALID_REQUEST,
                    "The earlier configuration would promote or demote the whole cluster; use promote-cluster or demote-cluster for that");
        }
        return previous;
    }

    /// Chooses the member whose history is used. A member that was down has missed changes, and a
    /// new member knows only a few. So the choice is the longest history among those that have the
    /// most recent previous configuration.
    private MemberConfigHistory bestHistory() {
        List<MemberConfigHistory> asked =
                MemberApi.concurrently(access.dcs().read().members(), this::readMemberHistory);
        List<MemberConfigHistory> all =
                asked.stream().filter(one -> !one.revisions().isEmpty()).toList();
        MemberConfigHistory recent =
                all.stream()
                        .max(Comparator.comparing(MemberConfigHistory::previousTime))
                        .orElseThrow(() ->
                                new InvalidRequest(
                                        whyNone(asked),
                                        "No member has returned a history of the configuration; Patroni members and earlier releases keep none"));
        return all.stream()
                .filter(one -> one.lastChange().equals(recent.lastChange()))
                .max(Comparator.comparingInt(one -> one.revisions().size()))
                .orElse(recent);
    }

    private static Reason whyNone(List<MemberConfigHistory> asked) {
        List<RestReply> replies = asked.stream().map(MemberConfigHistory::reply).toList();
        if (replies.stream().anyMatch(reply -> Refusal.code(reply) == ErrorCode.ACCESS_DENIED)) {
            return Reason.ACCESS_DENIED;
        }
        return replies.stream().allMatch(RestReply.Answered.class::isInstance)
                ? Reason.UNSUPPORTED
                : Reason.UNREACHABLE;
    }

    private RestReply askHistory(MemberStatus member) {
        return access.api().call(member, "GET", "config-history", null, TIMEOUT);
    }

    private MemberConfigHistory readMemberHistory(MemberStatus member) {
        RestReply reply = askHistory(member);
        List<ConfigRevision> revisions = new ArrayList<>();
        for (HistoryEntry entry : JsonBinding.readAll(reply.json(), HistoryEntry.class)) {
            Timestamps.parse(entry.time())
                    .ifPresent(time -> revisions.add(new ConfigRevision(time, entry.changes())));
        }
        return new MemberConfigHistory(member, reply, revisions);
    }
}
