package io.tamada.operations.protocol;

import io.tamada.ha.model.Alarm.Severity;
import io.tamada.ha.model.AlarmCode;
import io.tamada.ha.model.Finding;
import io.tamada.ha.upgrade.UpgradeRecord;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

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

    /// The JSON form. The fields that may be null are optional.
    private record Document(
            int oldVersion,
            @Nullable String oldBinDir,
            int newVersion,
            @Nullable String newBinDir,
            @Nullable String whyClone,
            boolean delayed,
            long dataBytes,
            long freeBytes,
            long freeWalBytes,
            List<Remark> findings,
            @Nullable Integer syncCount,
            @Nullable List<String> syncStandbys) {

        Document {
            findings = List.copyOf(findings);
        }
    }

    /// The JSON form of a finding. It blocks the upgrade unless it says otherwise.
    private record Remark(
            @Nullable Boolean blocks,
            @Nullable String says,
            @Nullable String advice,
            @Nullable String code) {

        static Remark of(Finding found) {
            return new Remark(
                    found.isCritical(), found.message(), found.remedy(), found.code().id());
        }

        Finding finding() {
            AlarmCode known =
                    Stream.of(SCHEMA, AFTERWARDS)
                            .filter(each -> each.id().equals(code))
                            .findFirst()
                            .orElse(RISK);
            return (Boolean.FALSE.equals(blocks) ? known : BLOCKED)
                    .finding(Objects.toString(says, ""), Objects.toString(advice, ""));
        }
    }

    /// Returns the JSON form.
    public Map<String, @Nullable Object> document() {
        return JsonBinding.write(
                new Document(
                        from.version(),
                        from.binDir(),
                        to.version(),
                        to.binDir(),
                        whyClone,
                        delayed,
                        dataBytes,
                        freeBytes,
                        freeWalBytes,
                        findings.stream().map(Remark::of).toList(),
                        sync.count(),
                        sync.standbys()));
    }

    /// Reads the JSON form.
    ///
    /// @throws IllegalArgumentException if a number or the findings are missing or invalid
    public static MemberCheck parse(@Nullable Object tree) {
        Document in = JsonBinding.readOrNull(tree, Document.class);
        if (in == null || (in.syncStandbys() != null && in.syncCount() == null)) {
            throw new IllegalArgumentException("a field is missing or invalid");
        }
        return new MemberCheck(
                new UpgradeRecord.Programs(in.oldVersion(), Objects.toString(in.oldBinDir(), "")),
                new UpgradeRecord.Programs(in.newVersion(), Objects.toString(in.newBinDir(), "")),
                Objects.toString(in.whyClone(), ""),
                in.delayed(),
                in.dataBytes(),
                in.freeBytes(),
                in.freeWalBytes(),
                in.syncStandbys() == null
                        ? SyncNeed.NONE
                        : new SyncNeed(Objects.requireNonNull(in.syncCount()), in.syncStandbys()),
                in.findings().stream().map(Remark::finding).toList());
    }
}
