package io.tamada.pg.settings;

import java.util.List;
import java.util.Map;

/// A replica creation method.
public sealed interface ReplicaMethod {

    String BASEBACKUP = "basebackup";

    /// `pg_basebackup`.
    ///
    /// @param options the options of `pg_basebackup`
    record BaseBackupMethod(ProgramOptions options) implements ReplicaMethod {}

    /// A custom command.
    ///
    /// @param command the command line, split as a shell does
    /// @param options every key of its section, passed as `--name=value`
    /// @param noLeader whether it works without a running source; formerly `no_master`
    /// @param noParams whether it gets only the options of its section
    /// @param keepData whether the agent leaves the data directory untouched before and after it
    /// @param mountsData whether it mounts a volume on the data directory
    record CustomMethod(
            String name,
            String command,
            Map<String, String> options,
            boolean noLeader,
            boolean noParams,
            boolean keepData,
            boolean mountsData)
            implements ReplicaMethod {}

    /// Parses the subsection of `postgresql` with the given name.
    static ReplicaMethod of(String name, SettingsTree postgresql) {
        if (name.equals(BASEBACKUP)) {
            return new BaseBackupMethod(postgresql.options(BASEBACKUP));
        }
        SettingsTree section = postgresql.section(name);

        return new CustomMethod(
                name,
                section.text("command", name),
                section.methodOptions(List.of("command", "mounts_data")),
                section.flag("no_leader", false) || section.flag("no_master", false),
                section.flag("no_params", false),
                section.flag("keep_data", false),
                section.flag("mounts_data", false));
    }
}
