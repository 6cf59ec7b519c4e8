package io.tamada.operations.config;

import io.tamada.ha.limits.ConfigLimit;
import io.tamada.ha.limits.ReplicationChoice;
import io.tamada.ha.model.ClusterSettings;
import io.tamada.ha.model.ClusterView;
import io.tamada.ha.model.ConfigDocument;
import io.tamada.ha.model.MemberName;
import io.tamada.ha.model.PendingRestart;
import io.tamada.ha.model.internal.MemberTags;
import io.tamada.ha.upgrade.UpgradeCommands;
import io.tamada.operations.plan.internal.Plan;
import io.tamada.operations.protocol.ErrorCode;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// What an edit of the dynamic configuration would do. The client, `tamadactl`, the REST API and
/// the console present this plan.
///
/// An error that the stored configuration already has does not block an edit. If the edit changes
/// nothing, the plan checks the stored configuration.
public final class ConfigPlan {

    private static final String CREDENTIALS =
            "check ctl.authentication, the certificates in ctl, and restapi.allowlist";

    public enum Kind {
        /// A PostgreSQL parameter is at the wrong level, which is certainly a mistake.
        MISPLACED,
        /// A value is invalid, a key looks misspelled, or a member would reject a setting.
        PROBLEM,
        /// The edit is valid, but has a consequence that the user must confirm.
        NEEDS_CONFIRMATION,
        /// The members would use another value than the stored one.
        ADJUSTED,
        WARNING,
        /// A member has tried the configuration and found no problem.
        NO_OBJECTION
    }

    public record Remark(Kind kind, String text) {
        public boolean isProblem() {
            return kind == Kind.MISPLACED || kind == Kind.PROBLEM;
        }
    }

    private final ConfigDocument before;
    private final ConfigDocument after;
    private final Map<Remark, List<String>> remarks = new LinkedHashMap<>();
    private final Map<String, PendingRestart> restarts = new TreeMap<>();
    private Plan.@Nullable Refused refusal;

    /// @param problems the mistakes that the catalog of settings finds in `after` and not in
    ///   `before`
    /// @param notes the catalog's other remarks that are new in `after`
    /// @param trials empty if no member was asked
    public ConfigPlan(
            ClusterView view,
            ConfigDocument before,
            ConfigDocument after,
            List<String> problems,
            List<String> notes,
            List<TrialResult> trials) {
        this.before = before;
        this.after = after;
        String empty = EmptyConfig.objection(before, after);
        refusal =
                empty != null
                        ? new Plan.Refused(ErrorCode.INVALID_CONFIG, empty)
                        : obstacle(view, before, after);
        if (refusal != null) {
            add(Kind.PROBLEM, refusal.message());
        } else {
            judgeDocument(problems, notes);
            judgeTrials(trials);
        }
    }

    /// Whether the members must try a change, because it concerns PostgreSQL.
    public static boolean needsTrial(ConfigDocument before, ConfigDocument after) {
        return !before.section("postgresql").equals(after.section("postgresql"));
    }

    /// Returns why this configuration cannot be stored now, even by force; null if it can.
    public static Plan.@Nullable Refused obstacle(
            ClusterView view, ConfigDocument before, ConfigDocument after) {
        String untimely = UpgradeCommands.pauseObjection(view, before, after);
        if (untimely != null) {
            return new Plan.Refused(ErrorCode.NOT_READY, untimely);
        }
        String tooLarge = ConfigLimit.objection(before, after);
        return tooLarge == null
                ? null
                : new Plan.Refused(ErrorCode.INVALID_CONFIG, tooLarge + "; nothing was changed");
    }

    /// Returns the invalid values of the cluster's own settings that an edit adds.
    public static List<String> newMistakes(ConfigDocument before, ConfigDocument after) {
        return ClusterSettings.mistakes(after).stream()
                .filter(mistake -> !hasMistake(before, mistake))
                .toList();
    }

    /// Whether a configuration has this error. The fallback value in the message is ignored,
    /// because it depends on the `profile`.
    private static boolean hasMistake(ConfigDocument config, String mistake) {
        String bare = ConfigRefusalText.of(List.of(mistake));
        return ClusterSettings.mistakes(config).stream()
                .anyMatch(known -> ConfigRefusalText.of(List.of(known)).equals(bare));
    }

    private void judgeDocument(List<String> problems, List<String> notes) {
        Map<String, String> misplaced = MisplacedParameters.in(after);
        Map<String, String> stored = MisplacedParameters.in(before);
        misplaced.forEach((path, right) ->
                add(
                        stored.containsKey(path) ? Kind.WARNING : Kind.MISPLACED,
                        path + ": this PostgreSQL parameter has no effect here; set " + right));
        newMistakes(before, after).forEach(text -> add(Kind.PROBLEM, text));
        List<String> adjusted = new ArrayList<>(ClusterSettings.of(after).problems());
        adjusted.removeAll(ClusterSettings.mistakes(after));
        adjusted.removeAll(ClusterSettings.of(before).problems());
        adjusted.forEach(text -> add(Kind.ADJUSTED, text));
        for (String text : Stream.concat(problems.stream(), notes.stream()).toList()) {
            if (!adjusted.contains(text) && !misplaced.containsKey(text.split(": ", 2)[0])) {
                boolean known = changes() && hasMistake(before, text);
                add(problems.contains(text) && !known ? Kind.PROBLEM : Kind.WARNING, text);
            }
        }
        if (ReplicationChoice.isSynchronous(before) && !ReplicationChoice.isSynchronous(after)) {
            add(
                    Kind.NEEDS_CONFIRMATION,
                    "This change ends synchronous replication, so commits can then be lost in a failover");
        }
        judgeDrains();
    }

    /// Asks for confirmation if the edit starts or ends a drain. Replacing the whole configuration,
    /// or undoing an edit, can do that without the user noticing.
    private void judgeDrains() {
        for (MemberName member : MemberTags.drained(before)) {
            if (!MemberTags.isDrained(after, member)) {
                add(
                        Kind.NEEDS_CONFIRMATION,
                        "This change ends the drain of %s, which can then be elected and serve clients again"
                                .formatted(member));
            }
        }
        for (MemberName member : MemberTags.drained(after)) {
            if (!MemberTags.isDrained(before, member)) {
                add(
                        Kind.NEEDS_CONFIRMATION,
                        "This change drains %s without a switchover, even if commits then block; tamadactl drain checks that first"
                                .formatted(member));
            }
        }
    }

    /// Adds the results of the members' trials. A member that is down does not block an edit. A
    /// member that denies access does, unless another member has tried the configuration.
    private void judgeTrials(List<TrialResult> trials) {
        boolean lacksTrial =
                (needsTrial(before, after) || !changes())
                        && trials.stream().noneMatch(TrialResult::wasTried);
        List<String> denials = new ArrayList<>();
        for (TrialResult trial : trials) {
            String member = trial.member().name().value();
            if (trial.wasTried()) {
                judgeTrial(member, trial.answer());
            } else if (lacksTrial && trial.wasDenied()) {
                denials.add(member + ": " + trial.details());
                add(Kind.PROBLEM, "not checked: " + trial.details() + "; " + CREDENTIALS)
                        .add(member);
            } else {
                add(Kind.WARNING, "not checked: " + trial.whyNotTried()).add(member);
            }
        }
        if (!denials.isEmpty()) {
            refusal =
                    new Plan.Refused(
                            ErrorCode.ACCESS_DENIED,
                            "Nothing was changed, because the configuration could not be tried (%s); %s"
                                    .formatted(String.join("; ", denials), CREDENTIALS));
        }
    }

    private void judgeTrial(String member, TrialAnswer trial) {
        for (String text : trial.rejected()) {
            if (changes() && trial.alreadyRejected().contains(text)) {
                add(Kind.WARNING, text + " (not caused by this change)").add(member);
            } else {
                add(Kind.PROBLEM, text).add(member);
            }
        }
        for (String setting : trial.overridden()) {
            add(
                            Kind.NEEDS_CONFIRMATION,
                            setting
                                    + ": the change has no effect on this member, because its own file or environment overrides it; remove the setting there and reload")
                    .add(member);
        }
        trial.warnings().forEach(text -> add(Kind.WARNING, text).add(member));
        if (remarks.values().stream().noneMatch(members -> members.contains(member))) {
            add(Kind.NO_OBJECTION, "no objection").add(member);
        }
        if (!trial.restart().isEmpty()) {
            restarts.put(member, new PendingRestart(trial.restart()));
        }
    }

    /// Adds a remark, and returns the modifiable list of the members that it concerns.
    private List<String> add(Kind kind, String text) {
        return remarks.computeIfAbsent(new Remark(kind, text), _ -> new ArrayList<>());
    }

    private boolean changes() {
        return !before.equals(after);
    }

    public ConfigDocument before() {
        return before;
    }

    public ConfigDocument after() {
        return after;
    }

    /// Returns why the edit cannot be stored, whatever the user confirms; null if it can. The
    /// reason is also among the remarks, as a problem.
    public Plan.@Nullable Refused refusal() {
        return refusal;
    }

    /// Returns each remark with the members that it concerns. The list is empty for a remark about
    /// the document itself.
    public Map<Remark, List<String>> remarks() {
        return remarks;
    }

    /// Returns the parameters that would need a restart, by member.
    public Map<String, PendingRestart> restarts() {
        return restarts;
    }

    /// Returns the remarks of these kinds, as one line for each member.
    public List<String> lines(Kind... kinds) {
        List<String> lines = new ArrayList<>();
        remarks.forEach((remark, members) -> {
            if (List.of(kinds).contains(remark.kind())) {
                if (members.isEmpty()) {
                    lines.add(remark.text());
                }
                members.forEach(member -> lines.add(member + ": " + remark.text()));
            }
        });
        return lines;
    }

    /// Returns the problems as the message of a refusal; empty if there are none.
    public String problems() {
        List<String> lines = new ArrayList<>();
        remarks.forEach((remark, members) -> {
            if (remark.isProblem()) {
                String whose = members.isEmpty() ? "" : String.join(", ", members) + ": ";
                lines.add(whose + remark.text());
            }
        });
        return ConfigRefusalText.of(lines);
    }

    /// Returns what a user accepts by confirming the edit.
    public Plan.Ready accepted() {
        return new Plan.Ready(
                List.of(),
                List.of(),
                lines(Kind.MISPLACED, Kind.PROBLEM, Kind.NEEDS_CONFIRMATION, Kind.ADJUSTED));
    }
}
