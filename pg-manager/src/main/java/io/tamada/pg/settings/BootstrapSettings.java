package io.tamada.pg.settings;

import io.tamada.configuration.keys.AgentKeys;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The PostgreSQL settings of the `bootstrap` section.
///
/// @param initdb options of `initdb`
/// @param checksums whether a new cluster gets data checksums
/// @param custom the method that replaces `initdb`; null for none
/// @param hba lines to add to the `pg_hba.conf` of a new cluster
/// @param postCommand the command to run once the new cluster accepts connections; null for none
public record BootstrapSettings(
        ProgramOptions initdb,
        boolean checksums,
        @Nullable Custom custom,
        List<String> hba,
        @Nullable String postCommand) {

    /// A custom bootstrap method.
    ///
    /// @param command the command line, split as a shell does
    /// @param arguments additional options, passed as `--name=value`
    /// @param recoveryConf recovery settings for the first start
    public record Custom(
            String name,
            String command,
            boolean noParams,
            boolean mountsData,
            boolean keepExistingRecoveryConf,
            Map<String, String> recoveryConf,
            Map<String, String> arguments) {}

    public static final String CHECKSUMS = "data-checksums";
    public static final String NO_CHECKSUMS = "no-data-checksums";

    private static final List<String> RESERVED =
            List.of(
                    "command",
                    "no_params",
                    "mounts_data",
                    "keep_existing_recovery_conf",
                    "recovery_conf",
                    "scope",
                    "datadir");

    public static BootstrapSettings of(SettingsTree tree) {
        ProgramOptions initdb = tree.options("initdb");
        List<String> hba = tree.lines("pg_hba");
        String post = tree.command("post_bootstrap");
        boolean declined =
                tree.turnsOff("initdb", CHECKSUMS)
                        || (initdb.has(NO_CHECKSUMS) && !tree.turnsOff("initdb", NO_CHECKSUMS));
        return new BootstrapSettings(
                initdb,
                !declined,
                custom(tree),
                hba == null ? List.of() : hba,
                post != null ? post : tree.command("post_init"));
    }

    /// Returns the authentication method that the options of `initdb` name; null for none.
    ///
    /// @param type `local` or `host`
    public @Nullable String authentication(String type) {
        String method = null;
        for (ProgramOptions.Option option : initdb.all()) {
            if (option.name().equals("auth") || option.name().equals("auth-" + type)) {
                method = option.value();
            }
        }
        return method;
    }

    private static @Nullable Custom custom(SettingsTree tree) {
        String method = tree.text(AgentKeys.BOOTSTRAP_METHOD);
        if (method.equals("initdb") || !tree.has(method)) {
            return null;
        }
        SettingsTree section = tree.section(method);
        String command = section.command("command");
        if (command == null) {
            return null;
        }

        return new Custom(
                method,
                command,
                section.flag("no_params", false),
                section.flag("mounts_data", false),
                section.flag("keep_existing_recovery_conf", false),
                section.texts("recovery_conf"),
                section.methodOptions(RESERVED));
    }
}
