package io.tamada.operations.plan.internal;

import io.tamada.dcs.health.MemberReport;
import io.tamada.ha.model.ConfigDocument;
import io.tamada.ha.model.MemberName;
import io.tamada.ha.model.MemberStatus;
import io.tamada.ha.model.internal.MemberTags;
import io.tamada.operations.health.HealthFacts;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// A change of the tags that the dynamic configuration has for one member. [TagPlan] says whether
/// it is possible, and [TagChange] carries it out.
///
/// @param changes a null value removes the tag
public record TagRequest(Kind kind, String member, Map<String, @Nullable Object> changes) {

    public enum Kind {
        TAG,
        DRAIN,
        UNDRAIN
    }

    public static TagRequest tag(String member, Map<String, ? extends @Nullable Object> changes) {
        return new TagRequest(
                Kind.TAG,
                member,
                Collections.unmodifiableMap(new LinkedHashMap<String, @Nullable Object>(changes)));
    }

    public static TagRequest drain(String member) {
        return new TagRequest(
                Kind.DRAIN, member, Collections.singletonMap(MemberTags.DRAINED, true));
    }

    public static TagRequest undrain(String member) {
        return new TagRequest(
                Kind.UNDRAIN, member, Collections.singletonMap(MemberTags.DRAINED, null));
    }

    /// Returns the request that removes all tags of a removed member, which a new member of that
    /// name must not inherit; null if it has none.
    public static @Nullable TagRequest forget(String member, ConfigDocument config) {
        Map<String, @Nullable Object> none =
                new LinkedHashMap<>(config.section(MemberTags.SETTING, member).root());
        none.replaceAll((_, _) -> null);
        return none.isEmpty() ? null : tag(member, none);
    }

    MemberName name() {
        return MemberName.of(member);
    }

    /// Returns the dynamic configuration with this change.
    ConfigDocument appliedTo(ConfigDocument config) {
        return MemberTags.changed(config, name(), changes);
    }

    /// Whether the dynamic configuration has the change.
    boolean isStored(HealthFacts facts) {
        ConfigDocument config = facts.settings().document();
        return appliedTo(config).equals(config);
    }

    boolean needsSwitchover(HealthFacts facts) {
        return kind == Kind.DRAIN && facts.view().leader().isHeldBy(name());
    }

    /// Returns what must happen before the write, to complete "Waiting until"; null if nothing.
    ///
    /// A member stays drained until it is back, or its absence would raise an alarm. Without a
    /// leader it cannot stream, and may be the one that has to lead.
    @Nullable String awaitedBefore(HealthFacts facts) {
        MemberName leader = facts.view().leaderName();
        if (kind != Kind.UNDRAIN || isStored(facts) || leader == null || leader.equals(name())) {
            return null;
        }
        MemberStatus key = facts.view().member(name());
        return key != null && TagPlan.receivesWal(facts, key) ? null : member + " streams again";
    }

    /// Returns what must happen until the stored change is in effect, to complete "Waiting until";
    /// null if nothing. A member that is down reads its tags when it starts.
    @Nullable String awaitedAfter(HealthFacts facts) {
        MemberStatus key = facts.view().member(name());
        ConfigDocument applied = key == null ? null : key.extra().memberTags();
        ConfigDocument stored =
                ConfigDocument.of(MemberTags.of(facts.settings().document(), name()));
        if (applied != null && !applied.sameText(stored)) {
            return member + " has applied its tags";
        }
        if (kind != Kind.DRAIN) {
            return null;
        }
        if (needsSwitchover(facts)) {
            return member + " is no longer the leader";
        }
        return isSynchronous(facts) ? member + " is no longer a synchronous standby" : null;
    }

    /// Whether the member is a synchronous standby, in the DCS or on the leader. Both are checked,
    /// because the `sync` key and `synchronous_standby_names` change one after the other.
    boolean isSynchronous(HealthFacts facts) {
        MemberName leader = facts.view().leaderName();
        return facts.settings().replication().isSynchronous()
                && (facts.view().sync().value().lists(name())
                        || (leader != null && waitsForMember(facts.report(leader))));
    }

    private boolean waitsForMember(MemberReport leader) {
        return leader.document().get("replication") instanceof List<?> senders
                && senders.stream()
                        .anyMatch(each ->
                                each instanceof Map<?, ?> sender
                                        && member.equals(sender.get("application_name"))
                                        && List.of("sync", "quorum")
                                                .contains(
                                                        String.valueOf(sender.get("sync_state"))));
    }

    /// Describes the result, as in "node2 is drained".
    public String result() {
        return switch (kind) {
            case DRAIN -> member + " is drained";
            case UNDRAIN -> member + " is not drained";
            case TAG -> member + " has " + described();
        };
    }

    /// Describes the changes, as in "the tag nosync=true and no tag rack".
    String described() {
        return changes.entrySet().stream()
                .map(tag ->
                        tag.getValue() == null
                                ? "no tag " + tag.getKey() + " in the dynamic configuration"
                                : "the tag " + tag.getKey() + "=" + tag.getValue())
                .collect(Collectors.joining(" and "));
    }

    boolean onlyRemoves() {
        return changes.values().stream().allMatch(Objects::isNull);
    }
}
