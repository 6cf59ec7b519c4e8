package io.tamada.ha.upgrade;

import io.tamada.ha.dcs.DcsEntry;
import io.tamada.ha.dcs.Precondition;
import io.tamada.ha.model.ClusterView;
import io.tamada.ha.model.ConfigDocument;
import io.tamada.ha.model.Lsn;
import io.tamada.ha.model.MemberName;
import io.tamada.ha.model.SystemId;
import io.tamada.ha.upgrade.UpgradeRecord.Checkpoint;
import io.tamada.ha.upgrade.UpgradeRecord.Phase;
import io.tamada.ha.upgrade.UpgradeRecord.Plan;
import io.tamada.ha.upgrade.UpgradeRecord.Programs;
import io.tamada.ha.upgrade.UpgradeRecord.Progress;
import io.tamada.ha.upgrade.UpgradeRecord.Role;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Converts an [UpgradeRecord] to and from the value of the `/upgrade` key.
public final class UpgradeCodec {

    private UpgradeCodec() {}

    public static DcsEntry encode(UpgradeRecord record) {
        Plan plan = record.plan();
        Map<String, @Nullable Object> out = new LinkedHashMap<>();
        out.put("id", plan.id());
        out.put("phase", word(record.phase()));
        out.put("old_version", plan.from().version());
        out.put("old_bin_dir", plan.from().binDir());
        out.put("old_system_id", plan.oldId().value());
        out.put("new_version", plan.to().version());
        out.put("new_bin_dir", plan.to().binDir());
        out.put("new_system_id", text(record.newId()));
        out.put("wal_retention", plan.walRetention());
        out.put("roles", words(plan.roles()));
        out.put("progress", words(record.progress()));
        out.put("checkpoint", text(record.checkpoint()));
        out.put("successor", text(record.successor()));
        out.put("analyzed", record.analyzed());
        out.put("note", record.note());
        out.put("first_commit", text(record.firstCommit()));
        out.put("unfenced", record.unfenced());
        return new DcsEntry.Upgrade(ConfigDocument.of(out));
    }

    /// Returns the record in a view; null if there is none, or if it is not valid.
    public static @Nullable UpgradeRecord decode(ClusterView view) {
        try {
            return view.upgrade() == null ? null : decode(view.upgrade().value());
        } catch (IllegalArgumentException e) {
            return null;
        }
    }

    /// Returns the condition under which a record replaces the one in this view.
    public static Precondition unchanged(ClusterView view) {
        return view.upgrade() == null
                ? Precondition.absent()
                : Precondition.at(view.upgrade().revision());
    }

    private static UpgradeRecord decode(ConfigDocument in) {
        Plan plan =
                new Plan(
                        text(in, "id"),
                        new Programs(
                                Integer.parseInt(text(in, "old_version")), text(in, "old_bin_dir")),
                        new Programs(
                                Integer.parseInt(text(in, "new_version")), text(in, "new_bin_dir")),
                        new SystemId(text(in, "old_system_id")),
                        constants(Role.class, in.section("roles")),
                        Long.parseLong(text(in, "wal_retention")));
        return new UpgradeRecord(
                plan,
                constant(Phase.class, in.at("phase")),
                constants(Progress.class, in.section("progress")),
                in.at("checkpoint") instanceof String checkpoint
                        ? Checkpoint.parse(checkpoint)
                        : null,
                in.at("new_system_id") instanceof String id ? new SystemId(id) : null,
                in.at("successor") instanceof String name ? MemberName.of(name) : null,
                Boolean.TRUE.equals(in.at("analyzed")),
                text(in, "note"),
                in.at("first_commit") instanceof String commit ? Lsn.parse(commit) : null,
                Boolean.TRUE.equals(in.at("unfenced")));
    }

    private static @Nullable String text(@Nullable Object value) {
        return value == null ? null : value.toString();
    }

    private static String text(ConfigDocument in, String name) {
        return Objects.toString(in.at(name), "");
    }

    private static String word(Enum<?> constant) {
        return constant.name().toLowerCase(Locale.ROOT);
    }

    private static Map<String, String> words(Map<MemberName, ? extends Enum<?>> constants) {
        Map<String, String> out = new LinkedHashMap<>();
        constants.forEach((name, constant) -> out.put(name.value(), word(constant)));
        return out;
    }

    private static <E extends Enum<E>> E constant(Class<E> type, @Nullable Object word) {
        return Enum.valueOf(type, String.valueOf(word).toUpperCase(Locale.ROOT));
    }

    private static <E extends Enum<E>> Map<MemberName, E> constants(
            Class<E> type, ConfigDocument words) {
        Map<MemberName, E> all = new TreeMap<>();
        words.root().forEach((name, word) -> all.put(MemberName.of(name), constant(type, word)));
        return all;
    }
}
