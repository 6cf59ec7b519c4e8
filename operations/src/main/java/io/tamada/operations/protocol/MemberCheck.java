package io.tamada.operations.protocol;

import io.tamada.ha.model.Alarm.Severity;
import io.tamada.ha.model.AlarmCode;
import io.tamada.ha.model.ConfigDocument;
import io.tamada.ha.model.Finding;
import io.tamada.ha.upgrade.UpgradeCodec;
import io.tamada.ha.upgrade.UpgradeRecord;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/// The result of a member's checks before a major upgrade: the response to `POST /upgrade`.
///
/// @param from the current programs; version 0 if unknown
/// @param to the new programs; version 0 if unknown
/// @param whyClone why this standby cannot keep its table files; empty if it can
/// @param delayed whether this standby replays WAL late on purpose
/// @param dataBytes the size of all databases
/// @param freeBytes the free space on the file system of the data directory
/// @param freeWalBytes the free space on the file system of the WAL, once the WAL has grown to its
///   full size
public record MemberCheck(
        UpgradeRecord.Programs from,
        UpgradeRecord.Programs to,
        String whyClone,
        boolean delayed,
        long dataBytes,
        long freeBytes,
        long freeWalBytes,
        SyncNeed sync,
        List<Finding> findings) {

    /// What the primary's `synchronous_standby_names` requires, wherever it is set.
    ///
    /// @param count how many standbys must acknowledge a commit
    /// @param standbys the connected standbys that can acknowledge one
    public record SyncNeed(int count, List<String> standbys) {
        public static final SyncNeed NONE = new SyncNeed(0, List.of());
    }

    /// The upgrade must not begin.
    public static final AlarmCode BLOCKED =
            new AlarmCode("", Severity.CRITICAL, "The upgrade is not possible");

    public static final AlarmCode RISK =
            new AlarmCode("", Severity.WARNING, "The upgrade has a risk");

    public static final AlarmCode SCHEMA =
            new AlarmCode(
                    "schema_trial_failed", Severity.WARNING, "The schema has failed its trial");

    public static final AlarmCode AFTERWARDS =
            new AlarmCode("work_after_upgrade", Severity.WARNING, "Work remains after the upgrade");

    public MemberCheck {
        findings = List.copyOf(findings);
    }

    /// Returns the JSON form.
    public Map<String, Object> document() {
        Map<String, Object> out =
                new LinkedHashMap<>(
                        Map.of(
                                "old_version",
                                from.version(),
                                "old_bin_dir",
                                from.binDir(),
                                "new_version",
                                to.version(),
                                "new_bin_dir",
                                to.binDir(),
                                "why_clone",
                                whyClone,
                                "delayed",
                                delayed,
                                "data_bytes",
                                dataBytes,
                                "free_bytes",
                                freeBytes,
                                "free_wal_bytes",
                                freeWalBytes,
                                "findings",
                                findings.stream()
                                        .map(each ->
                                                Map.of(
                                                        "blocks",
                                                        each.isCritical(),
                                                        "says",
                                                        each.message(),
                                                        "advice",
                                                        each.remedy(),
                                                        "code",
                                                        each.code().id()))
                                        .toList()));
        out.put("sync_count", sync.count());
        out.put("sync_standbys", sync.standbys());
        return out;
    }

    /// Reads the JSON form.
    ///
    /// @throws IllegalArgumentException if a number is missing or invalid
    public static MemberCheck parse(ConfigDocument in) {
        List<Finding> findings = new ArrayList<>();
        for (Object each : in.at("findings") instanceof List<?> list ? list : List.of()) {
            if (each instanceof Map<?, ?> fields) {
                AlarmCode code =
                        Stream.of(SCHEMA, AFTERWARDS)
                                .filter(known -> known.id().equals(fields.get("code")))
                                .findFirst()
                                .orElse(RISK);
                findings.add(
                        (Boolean.FALSE.equals(fields.get("blocks")) ? code : BLOCKED)
                                .finding(
                                        String.valueOf(fields.get("says")),
                                        String.valueOf(fields.get("advice"))));
            }
        }
        return new MemberCheck(
                new UpgradeRecord.Programs(
                        (int) number(in, "old_version"), UpgradeCodec.text(in, "old_bin_dir")),
                new UpgradeRecord.Programs(
                        (int) number(in, "new_version"), UpgradeCodec.text(in, "new_bin_dir")),
                UpgradeCodec.text(in, "why_clone"),
                Boolean.TRUE.equals(in.at("delayed")),
                number(in, "data_bytes"),
                number(in, "free_bytes"),
                number(in, "free_wal_bytes"),
                in.at("sync_standbys") instanceof List<?> names
                        ? new SyncNeed(
                                (int) number(in, "sync_count"),
                                names.stream().map(String::valueOf).toList())
                        : SyncNeed.NONE,
                findings);
    }

    private static long number(ConfigDocument in, String name) {
        return Long.parseLong(UpgradeCodec.text(in, name));
    }
}
