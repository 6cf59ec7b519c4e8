package io.tamada.client.internal.config;

import io.tamada.client.ClientException.InvalidRequest;
import io.tamada.client.ConfigCheck;
import io.tamada.client.ConfigTrial;
import io.tamada.client.OperationResult;
import io.tamada.client.Reason;
import io.tamada.client.Verdict;
import io.tamada.client.internal.ClusterAccess;
import io.tamada.client.internal.GroupView;
import io.tamada.client.internal.MemberApi;
import io.tamada.client.internal.RestReply;
import io.tamada.client.internal.Results;
import io.tamada.client.internal.RollingPlan;
import io.tamada.configuration.ConfigDifference;
import io.tamada.configuration.DynamicReview;
import io.tamada.ha.dcs.DcsEntry;
import io.tamada.ha.dcs.Precondition;
import io.tamada.ha.dcs.WriteResult;
import io.tamada.ha.limits.UnreadConfig;
import io.tamada.ha.model.ConfigDocument;
import io.tamada.ha.model.MemberStatus;
import io.tamada.ha.model.Versioned;
import io.tamada.ha.model.internal.Errors;
import io.tamada.ha.model.internal.SettingValues;
import io.tamada.operations.config.ConfigMerge;
import io.tamada.operations.config.ConfigPlan;
import io.tamada.operations.config.ConfigPlan.Kind;
import io.tamada.operations.config.ConfigRefusalText;
import io.tamada.operations.config.TrialResult;
import io.tamada.operations.plan.internal.Plan;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/// Gathers the facts for a [ConfigPlan], and stores its result with compare-and-set. A concurrent
/// change of other settings is kept.
public record ConfigEdit(ClusterAccess access, ConfigTrial trial) {

    /// The maximum number of compare-and-set attempts. Each failed one means that somebody else has
    /// stored a change.
    private static final int WRITES_MAX = 100;

    /// Merges a patch whose top-level keys may be dotted paths. A stored key whose name itself
    /// contains dots can still be deleted by that name.
    public static ConfigDocument patched(
            ConfigDocument config, Map<String, ? extends @Nullable Object> patch) {
        ConfigDocument result = config;
        for (Map.Entry<String, ? extends @Nullable Object> entry : patch.entrySet()) {
            String key = entry.getKey();
            Object value = entry.getValue();
            if (value != null) {
                result = result.patched(ConfigDocument.EMPTY.with(key, value));
            } else if (result.root().containsKey(key)) {
                result = result.patched(ConfigDocument.of(Collections.singletonMap(key, null)));
            } else {
                result = result.with(key, null);
            }
        }
        return result;
    }

    /// Plans an edit that could be stored.
    ///
    /// @throws InvalidRequest if the plan is a refusal
    public ConfigPlan prepare(UnaryOperator<ConfigDocument> edit) {
        GroupView group = access.dcs().read();
        access.dcs().requireCluster();
        return storable(plan(group, stored(group).value(), edit));
    }

    /// Plans an edit, which may turn out to be a refusal.
    ///
    /// @param edit may return values that must be converted, such as a duration
    public ConfigPlan plan(ConfigDocument before, UnaryOperator<ConfigDocument> edit) {
        return plan(access.dcs().read(), before, edit);
    }

    private ConfigPlan plan(
            GroupView group, ConfigDocument before, UnaryOperator<ConfigDocument> edit) {
        ConfigDocument after;
        try {
            after = edit.apply(before);
        } catch (SettingValues.Unsupported e) {
            throw new InvalidRequest(Reason.INVALID_CONFIG, Errors.text(e));
        }
        // Read the members again for the trial, because the user may have spent a long time in an
        // editor.
        return plan(trial == ConfigTrial.NONE ? group : access.dcs().read(), before, after);
    }

    private ConfigPlan plan(GroupView group, ConfigDocument before, ConfigDocument after) {
        DynamicReview review =
                DynamicReview.ofChange(before.equals(after) ? ConfigDocument.EMPTY : before, after);
        boolean asks =
                switch (trial) {
                    case NONE -> false;
                    case IF_NEEDED -> ConfigPlan.needsTrial(before, after);
                    case ALWAYS -> true;
                };
        List<TrialResult> trials =
                asks
                        ? MemberApi.concurrently(group.members(), member -> ask(member, after))
                        : List.of();
        return new ConfigPlan(
                group.view(), before, after, review.problems(), review.notes(), trials);
    }

    private TrialResult ask(MemberStatus member, ConfigDocument config) {
        RestReply reply =
                access.api()
                        .call(member, "POST", "config-check", config.root(), TrialResult.TIMEOUT);
        String body = reply instanceof RestReply.Answered answered ? answered.body() : "";
        return TrialResult.of(member, reply.statusOrZero(), body, reply.details());
    }

    private ConfigPlan storable(ConfigPlan plan) {
        if (access.dcs().limit().hasPassed()) {
            throw new InvalidRequest(
                    Reason.TIMED_OUT,
                    "Nothing was changed, because the members did not finish checking the configuration in time");
        }
        if (plan.refusal() instanceof Plan.Refused(var code, String message, _)) {
            throw new InvalidRequest(Reason.valueOf(code.name()), message);
        }
        return plan;
    }

    /// Presents a plan in the types of the public API.
    public ConfigCheck check(ConfigPlan plan) {
        List<Verdict> findings = new ArrayList<>();
        plan.remarks()
                .forEach((remark, members) -> {
                    Verdict.Level level =
                            switch (remark.kind()) {
                                case MISPLACED, PROBLEM -> Verdict.Level.PROBLEM;
                                case NEEDS_CONFIRMATION, ADJUSTED, WARNING -> Verdict.Level.WARNING;
                                case NO_OBJECTION -> Verdict.Level.OK;
                            };
                    String about = members.isEmpty() ? "configuration" : String.join(", ", members);
                    findings.add(new Verdict(level, about, remark.text(), ""));
                });
        findings.sort(Comparator.comparing(Verdict::level).reversed());
        return new ConfigCheck(
                ConfigDifference.between(plan.before(), plan.after()),
                findings,
                plan.lines(Kind.MISPLACED),
                plan.restarts(),
                plan.restarts().isEmpty()
                        ? List.of()
                        : RollingPlan.order(access.dcs().read(), plan.restarts()));
    }

    /// Stores an edit at once, unless it adds a problem. Without a trial, only the cluster's own
    /// settings must be valid.
    public OperationResult apply(UnaryOperator<ConfigDocument> edit) {
        ConfigPlan plan = prepare(edit);
        if (plan.after().equals(plan.before())) {
            return Results.already("Not changed");
        }
        // Treat an adjusted value as invalid, because there is no user who would see the warning.
        List<String> invalid = new ArrayList<>(ConfigPlan.newMistakes(plan.before(), plan.after()));
        invalid.addAll(plan.lines(Kind.ADJUSTED));
        String problems =
                invalid.isEmpty() && trial != ConfigTrial.NONE
                        ? plan.problems()
                        : ConfigRefusalText.of(invalid);
        if (!problems.isEmpty()) {
            throw new InvalidRequest(Reason.INVALID_CONFIG, problems);
        }
        plan.lines(Kind.NEEDS_CONFIRMATION).forEach(access.progress()::warning);
        new ConfigHistoryReader(access).recordCurrent();
        return store(plan, false);
    }

    /// Stores a confirmed edit. The edit is planned again, and is refused if the new plan has a
    /// finding that the user has not confirmed.
    public OperationResult store(ConfigPlan confirmed) {
        return store(confirmed, true);
    }

    /// @param isOld whether time has passed since the plan was made, so that it must be made again
    ///   even if the stored configuration is the same
    private OperationResult store(ConfigPlan confirmed, boolean isOld) {
        List<String> conflicts = new ArrayList<>();
        for (int attempt = 0; attempt < WRITES_MAX; attempt++) {
            GroupView group = access.dcs().read();
            Versioned<ConfigDocument> stored = stored(group);
            ConfigDocument merged =
                    ConfigMerge.of(
                            confirmed.before(), confirmed.after(), stored.value(), conflicts);
            if (!conflicts.isEmpty()) {
                break;
            }
            if (merged.equals(stored.value())) {
                return Results.already("Not changed");
            }
            if (isOld || !stored.value().equals(confirmed.before())) {
                List<String> news =
                        new ArrayList<>(
                                storable(plan(group, stored.value(), merged)).accepted().basis());
                news.removeAll(confirmed.accepted().basis());
                if (!news.isEmpty()) {
                    return Results.refused(
                            Reason.CONFLICT,
                            Plan.CHANGED + " (" + ConfigRefusalText.of(news) + ")");
                }
            }
            switch (access.dcs()
                    .write(new DcsEntry.Config(merged), Precondition.at(stored.revision()))) {
                case WriteResult.Applied _ -> {
                    return Results.done("Configuration changed");
                }
                case WriteResult.Unknown(String problem) -> {
                    return Results.unconfirmed("change", problem, "show-config");
                }
                case WriteResult.Refused(String reason) -> {
                    if (stored(access.dcs().read()).equals(stored)) {
                        return Results.refused(
                                Reason.DCS_REJECTED,
                                "The DCS rejected the configuration: " + reason);
                    }
                }
            }
        }
        return Results.refused(
                Reason.CONFLICT,
                "Config modification aborted due to concurrent changes"
                        + (conflicts.isEmpty() ? "" : " (" + String.join("; ", conflicts) + ")"));
    }

    private Versioned<ConfigDocument> stored(GroupView group) {
        Versioned<ConfigDocument> stored = group.view().config();
        if (stored == null) {
            throw new InvalidRequest(
                    Reason.NOT_READY,
                    group.view().unreadConfig() != null
                            ? UnreadConfig.REFUSAL
                            : "The config key does not exist in the cluster "
                                    + access.dcs().name());
        }
        return stored;
    }
}
