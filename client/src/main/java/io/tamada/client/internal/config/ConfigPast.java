package io.tamada.client.internal.config;

import io.tamada.client.ClientException.InvalidRequest;
import io.tamada.client.ConfigRevision;
import io.tamada.client.Reason;
import io.tamada.client.internal.ClusterAccess;
import io.tamada.client.internal.MemberApi;
import io.tamada.client.internal.Refusal;
import io.tamada.client.internal.RestReply;
import io.tamada.dcs.internal.Timestamps;
import io.tamada.dcs.peer.ErrorCode;
import io.tamada.ha.model.ClusterSettings;
import io.tamada.ha.model.ConfigDocument;
import io.tamada.ha.model.MemberStatus;
import io.tamada.ha.model.internal.ConfigSecrets;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// The earlier dynamic configurations, which the members remember.
public record ConfigPast(ClusterAccess access) {

    private static final Duration TIMEOUT = Duration.ofSeconds(3);

    /// @param revisions newest first; never empty
    private record Recollection(MemberStatus member, List<ConfigRevision> revisions) {

        Instant previousTime() {
            return revisions.size() < 2 ? Instant.MIN : revisions.get(1).time();
        }

        List<String> lastChange() {
            return revisions.getFirst().changes();
        }
    }

    /// Has every member record the present configuration. Changes in quick succession would
    /// otherwise be seen as one.
    public void mark() {
        var _ = histories();
    }

    /// @throws InvalidRequest if no member keeps a history
    public List<ConfigRevision> history() {
        return best().revisions();
    }

    /// Returns the configuration of this many changes ago. A pause is left as it is.
    ///
    /// @param ask is told where a secret has changed since, and returns it; null if nobody can be
    ///   asked
    /// @throws InvalidRequest if no member remembers it, it would promote or demote the cluster, or
    ///   a secret is missing
    public ConfigDocument previous(
            ConfigDocument current, int steps, @Nullable UnaryOperator<String> ask) {
        ConfigDocument masked = masked(current, steps);
        List<ConfigSecrets.Place> missing = ConfigSecrets.missing(masked, current);
        if (missing.isEmpty()) {
            return masked;
        }
        if (ask == null) {
            throw new InvalidRequest(Reason.INVALID_REQUEST, ConfigSecrets.notKept(missing));
        }
        return ConfigSecrets.replaced(
                masked, (place, value) -> missing.contains(place) ? filled(place, ask) : value);
    }

    private static String filled(ConfigSecrets.Place place, UnaryOperator<String> ask) {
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
        Recollection best = best();
        RestReply reply =
                access.api()
                        .call(
                                best.member(),
                                "POST",
                                "config-previous",
                                Map.of("config", current.root(), "steps", steps, "masked", true),
                                MemberApi.SHORT);
        if (!(MemberReplies.json(reply) instanceof Map<?, ?> root)) {
            throw new InvalidRequest(
                    reply.statusOrZero() == 404
                            ? Reason.INVALID_REQUEST
                            : Refusal.of(reply, "").reason(),
                    reply.statusOrZero() == 404
                            ? "Cannot undo %d of the changes: the members remember %d"
                                    .formatted(steps, best.revisions().size() - 1)
                            : "Could not get the earlier configuration from %s: %s"
                                    .formatted(best.member().name(), reply.details()));
        }
        ConfigDocument previous = ConfigDocument.of(Map.of("", root)).section("");
        if (ClusterSettings.of(previous).isStandbyCluster()
                != ClusterSettings.of(current).isStandbyCluster()) {
            throw new InvalidRequest(
                    Reason.INVALID_REQUEST,
                    "The earlier configuration would promote or demote the whole cluster; use promote-cluster or demote-cluster for that");
        }
        return previous;
    }

    /// A member that was down has missed changes, and a new one knows few. So this is the longest
    /// history among those that have the most recent previous configuration.
    private Recollection best() {
        Map<MemberStatus, RestReply> replies = histories();
        List<Recollection> all = recollections(replies);
        Recollection recent =
                all.stream()
                        .max(Comparator.comparing(Recollection::previousTime))
                        .orElseThrow(() ->
                                new InvalidRequest(
                                        whyNone(replies.values()),
                                        "No member has returned a history of the configuration; Patroni members and earlier releases keep none"));
        return all.stream()
                .filter(one -> one.lastChange().equals(recent.lastChange()))
                .max(Comparator.comparingInt(one -> one.revisions().size()))
                .orElse(recent);
    }

    private static Reason whyNone(Collection<RestReply> replies) {
        if (replies.stream().anyMatch(reply -> Refusal.code(reply) == ErrorCode.ACCESS_DENIED)) {
            return Reason.ACCESS_DENIED;
        }
        return replies.stream().allMatch(RestReply.Answered.class::isInstance)
                ? Reason.UNSUPPORTED
                : Reason.UNREACHABLE;
    }

    private Map<MemberStatus, RestReply> histories() {
        return MemberReplies.of(
                access.dcs().read().members(),
                m -> access.api().call(m, "GET", "config-history", null, TIMEOUT));
    }

    private static List<Recollection> recollections(Map<MemberStatus, RestReply> replies) {
        List<Recollection> all = new ArrayList<>();
        replies.forEach((member, reply) ->
                all.add(new Recollection(member, revisions(MemberReplies.json(reply)))));
        all.removeIf(one -> one.revisions().isEmpty());
        return all;
    }

    private static List<ConfigRevision> revisions(@Nullable Object answer) {
        List<ConfigRevision> revisions = new ArrayList<>();
        if (answer instanceof List<?> list) {
            for (Object item : list) {
                if (item instanceof Map<?, ?> entry
                        && entry.get("changes") instanceof List<?> lines) {
                    Timestamps.parse(String.valueOf(entry.get("time")))
                            .ifPresent(time ->
                                    revisions.add(
                                            new ConfigRevision(
                                                    time,
                                                    lines.stream().map(String::valueOf).toList())));
                }
            }
        }
        return revisions;
    }
}
