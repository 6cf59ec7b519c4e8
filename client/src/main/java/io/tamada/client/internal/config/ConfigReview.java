package io.tamada.client.internal.config;

import io.tamada.client.ClientException.InvalidRequest;
import io.tamada.client.ConfigCheck;
import io.tamada.client.ConfigTrial;
import io.tamada.client.Reason;
import io.tamada.client.Verdict;
import io.tamada.client.internal.ClusterAccess;
import io.tamada.client.internal.GroupView;
import io.tamada.client.internal.MemberFacts;
import io.tamada.client.internal.RestReply;
import io.tamada.client.internal.RollingPlan;
import io.tamada.configuration.ConfigDifference;
import io.tamada.configuration.DynamicReview;
import io.tamada.dcs.config.Finding;
import io.tamada.dcs.config.MemberTrials;
import io.tamada.dcs.peer.ErrorCode;
import io.tamada.ha.model.ConfigDocument;
import io.tamada.ha.model.MemberStatus;
import io.tamada.ha.model.PendingRestart;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// Checks a change of the dynamic configuration, here and on the members, without making it.
///
/// What is wrong before the change as well is only a warning, so that it does not stand in the way
/// of other changes. If nothing changes, the present configuration is checked.
public record ConfigReview(ClusterAccess access, ConfigChange change) {

    /// The subject of a finding that is the same on all members.
    private static final String DOCUMENT = "configuration";

    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    /// @throws InvalidRequest if the members are asked, and do not admit this client
    public ConfigCheck with(ConfigTrial trial) {
        return switch (trial) {
            case NONE -> here();
            case IF_NEEDED -> whereNeeded();
            case ALWAYS -> admittedEverywhere();
        };
    }

    /// Asks no member.
    public ConfigCheck here() {
        return new ConfigCheck(changes(), ownFindings(), Map.of(), List.of());
    }

    /// Asks the members only if the change concerns PostgreSQL.
    ///
    /// @throws InvalidRequest if the members do not admit this client
    public ConfigCheck whereNeeded() {
        return Finding.needsTrial(change.before(), change.after()) ? admittedEverywhere() : here();
    }

    /// @throws InvalidRequest if the members do not admit this client
    public ConfigCheck admittedEverywhere() {
        List<String> denials = new ArrayList<>();
        ConfigCheck check = everywhere(denials);
        if (access.dcs().limit().hasPassed()) {
            throw new InvalidRequest(
                    Reason.TIMED_OUT,
                    "Nothing was changed, because the members did not try the configuration in time");
        }
        if (!denials.isEmpty()) {
            throw new InvalidRequest(
                    Reason.ACCESS_DENIED,
                    "Nothing was changed, because the configuration could not be tried (%s); %s"
                            .formatted(String.join("; ", denials), Finding.CREDENTIALS));
        }
        return check;
    }

    /// Reports it as a problem if the members do not admit this client.
    public ConfigCheck everywhere() {
        return everywhere(new ArrayList<>());
    }

    /// @param denials receives the members that do not admit this client, with their responses
    private ConfigCheck everywhere(List<String> denials) {
        GroupView view = access.dcs().read();
        Map<String, PendingRestart> restarts = new HashMap<>();
        Map<MemberStatus, RestReply> replies =
                MemberReplies.of(
                        view.members(),
                        m ->
                                access.api()
                                        .call(
                                                m,
                                                "POST",
                                                "config-check",
                                                change.after().root(),
                                                TIMEOUT));
        MemberTrials trials =
                MemberTrials.of(
                        replies.entrySet().stream()
                                .map(each -> reply(each.getKey(), each.getValue()))
                                .toList(),
                        !change.isEmpty());
        denials.addAll(trials.denials());
        trials.answers()
                .forEach((member, answer) -> {
                    PendingRestart restart = MemberFacts.pendingRestart(answer.get("restart"));
                    if (restart.isPending()) {
                        restarts.put(member.name().value(), restart);
                    }
                });
        List<Verdict> verdicts = new ArrayList<>(ownFindings());
        trials.findings()
                .forEach((f, members) -> verdicts.add(verdict(ClusterAccess.names(members), f)));
        List<MemberStatus> content =
                trials.answers().keySet().stream()
                        .filter(member -> trials.findingsOf(member).isEmpty())
                        .toList();
        if (!content.isEmpty()) {
            verdicts.add(
                    new Verdict(
                            Verdict.Level.OK, ClusterAccess.names(content), "no objection", ""));
        }
        verdicts.sort(Comparator.comparing(Verdict::level).reversed());
        return new ConfigCheck(changes(), verdicts, restarts, RollingPlan.order(view, restarts));
    }

    private static MemberTrials.Reply reply(MemberStatus member, RestReply reply) {
        return new MemberTrials.Reply(
                member,
                reply.statusOrZero(),
                reply instanceof RestReply.Answered answered ? answered.body() : "",
                reply.details(),
                ErrorCode.ofStatus(reply.statusOrZero()) == ErrorCode.ACCESS_DENIED);
    }

    private List<String> changes() {
        return ConfigDifference.between(change.before(), change.after());
    }

    private List<Verdict> ownFindings() {
        DynamicReview review =
                DynamicReview.ofChange(
                        change.isEmpty() ? ConfigDocument.EMPTY : change.before(), change.after());
        return Finding.ofDocument(
                        change.before(), change.after(), review.problems(), review.notes())
                .stream()
                .map(finding -> verdict(DOCUMENT, finding))
                .toList();
    }

    private static Verdict verdict(String about, Finding finding) {
        Verdict.Level level = finding.refuses() ? Verdict.Level.PROBLEM : Verdict.Level.WARNING;
        return new Verdict(level, about, finding.text(), "");
    }
}
