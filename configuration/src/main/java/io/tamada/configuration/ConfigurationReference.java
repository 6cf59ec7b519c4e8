package io.tamada.configuration;

import io.tamada.ha.dcs.DcsProviders;
import io.tamada.ha.limits.ConfigLimit;
import io.tamada.ha.limits.Input;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/// Generates the Markdown settings reference from the catalogue.
public final class ConfigurationReference {

    private static final String INTRODUCTION =
            """
            # Configuration

            A member reads its *local configuration* from a YAML file, a directory of YAML files, or environment variables.
            It shares the *dynamic configuration* with the other members through the DCS. The order of precedence, highest
            first, is: environment, files, dynamic configuration, defaults.

            `tamada --validate-config FILE` reports every problem in a configuration, with its location, the valid values
            and a suggested correction.

            The tables below use these terms:

            | Column | Value | Meaning |
            |---|---|---|
            | Source | local | Set in a file or the environment. |
            | Source | dynamic | Set in the dynamic configuration. It is initialized from `bootstrap.dcs` and changed with `tamadactl edit-config`. |
            | Source | both | Set in either. The local value takes precedence. |
            | Takes effect | reload | On SIGHUP or `tamadactl reload`. Dynamic settings take effect immediately. |
            | Takes effect | PostgreSQL restart | After `tamadactl restart`. `tamadactl list` marks members with a pending restart. |
            | Takes effect | agent restart | When the agent is restarted. |
            | Takes effect | bootstrap | Only when a new cluster is bootstrapped. |
            | Description | **Secret** | The value is never displayed. |

            ## Environment variables

            Every variable also accepts the prefix `TAMADA_` instead of `PATRONI_`. If both are set to different values, the
            `TAMADA_` variable is used and a warning names the other. An empty variable is treated as unset.
            A list can be written without its brackets: `a,b`, or `'[::1]:2379','[::1]:2381'`.

            If no file is specified, `PATRONI_CONFIGURATION` can hold a complete YAML document. The other variables are then ignored.

            ## Secrets from files

            Every secret setting can name a file instead: `password_file` for `password`, and `PATRONI_SUPERUSER_PASSWORD_FILE` for
            `PATRONI_SUPERUSER_PASSWORD`. One final line break is not part of the secret. If the setting is a mapping, its file holds YAML.

            A reload reads the file again. A missing or empty file is an error. So is setting both the secret and its file, unless the file has that same secret.
            After such an error, a running member keeps its previous configuration. A path in the dynamic configuration or in `bootstrap.dcs` is never opened.
            Whoever runs `tamadactl` must be able to read the secrets that it uses: those of the DCS section, those of `ctl`, and the REST API's password.

            ## User-defined keys

            `bootstrap.method` and `postgresql.create_replica_methods` can name custom sections with these keys:

            | Key | Applies to | Meaning |
            |---|---|---|
            | `command` | Both | The command to run. |
            | `no_params` | Both | Omits the default arguments, such as `--scope` and `--datadir`. |
            | `no_leader` | Replica creation | The method can run when the cluster has no leader. |
            | `keep_data` | Replica creation | Keeps the existing data directory. |
            | `mounts_data` | Both | The command mounts a volume on the data directory. Without this, it is killed when one appears there. |
            | `keep_existing_recovery_conf` | Bootstrap | Keeps the recovery configuration that the command wrote. |
            | `recovery_conf` | Bootstrap | Recovery settings for the first start. |

            Every other key is passed to the command as `--key=value`. Tags, PostgreSQL parameters and HTTP headers also accept any key.

            ## Errors and warnings

            The agent starts with any configuration that Patroni starts with, unless that is unsafe.

            | Input | Start and reload | `--validate-config` |
            |---|---|---|
            | An unknown or misplaced key; a misindented section; an unknown variable | Warning | Warning |
            | A key that resembles a known one; an empty value; the section of an unused DCS | Warning; it is ignored | Error |
            | An invalid value in `log`, `journal`, `tags`, `watchdog` or `bootstrap`, for a boolean, or for a tuning setting | Warning that names the value used instead | Error |
            | A variable that cannot be converted, unless it restricts access to the REST API or belongs to `citus` | Warning; the file's value is used | Error |
            | A file that does not exist, when the environment holds a complete configuration | Warning | Error |
            | A directory or a TLS file of the DCS that is needed and does not exist yet | Error | Warning |
            | A missing required setting; an invalid address, path, credential or DCS setting; an unusable `citus` section; a password left as `#FIXME` | Error | Error |

            The log and both `doctor` commands also warn of an unknown key in the dynamic configuration in the DCS. `--validate-config` does not
            connect to the DCS, and checks the copy in the data directory, `patroni.dynamic.json`.

            ## Syntax and limits

            Files and standard input must be UTF-8, regardless of the locale. An argument or a variable is refused if it is not
            valid in the locale, which is UTF-8 by default. PostgreSQL's own files can have any encoding.

            Scalars are parsed as in PyYAML: `on`, `off`, `yes` and `no` are booleans,
            `0640` is octal, `1:30` is 90, and `4711e23` is a string. Quote a password that looks like a number or a boolean.
            A PostgreSQL user name or password must not contain a line break: no cluster is initialized with one, and an existing member warns.
            In an address, the port follows the last colon: `::1:5432` is `[::1]:5432`.

            These limits apply to the agent, the Raft voter and `tamadactl`. [The REST API](rest.md#other-paths-and-limits) has its own.

            | Input | Limit |
            |---|---|
            | A file or standard input: YAML, SQL, PEM, a revocation list, a kubeconfig | %1$d bytes |
            | YAML; the files of a directory count together, and an alias counts as the values it refers to | %1$d characters of text, %2$d values, %3$d levels, %4$d characters in a line, %5$d files |
            | The dynamic configuration, also in `bootstrap.dcs`. A larger one can be changed but cannot grow, and a pause is always accepted | %6$d bytes (256 kB on Kubernetes), %7$d values, %3$d levels |
            | PostgreSQL's text files, the agent's records in and beside the data directory, a password file, and PgBouncer's `auth_file` and `auth_hba_file` | %1$d bytes, %8$d lines |
            | JSON in a DCS key | %9$d values (twice as many in `config`, where an object or a list counts double; %2$d in `history`), 64 levels |
            | JSON in a response of a DCS or a member, not counting other clients' keys below the cluster's prefix | %1$d bytes (1 MB between members), %2$d values (twice as many from Kubernetes), 64 levels |
            | The output of `psql`, where the agent uses it to log in | 8 MB |

            A larger `pg_hba.conf` or `pg_ident.conf` is used and copied to clones, but the agent neither checks nor edits it.
            `tamadactl doctor` names a DCS key that is past a limit or not UTF-8. Such a dynamic configuration [raises an alarm](alarms.md#the-dynamic-configuration-cannot-be-read).

            This page is generated by `tamada --describe-settings`, which also includes any DCS providers that you add.
            """
                    .formatted(
                            InputLimits.BYTES_MAX,
                            InputLimits.VALUES_MAX,
                            InputLimits.DEPTH_MAX,
                            InputLimits.LINE_MAX,
                            InputLimits.FILES_MAX,
                            ConfigLimit.CHARACTERS_MAX,
                            ConfigLimit.VALUES_MAX,
                            Input.LINES_MAX,
                            Input.KEY_VALUES_MAX);

    private static final Map<String, String> TITLES = titles();

    private ConfigurationReference() {}

    /// Returns the reference of all settings, including those of the given DCS providers.
    public static String markdown(DcsProviders providers) {
        Catalogue catalogue = LocalConfiguration.catalogueFor(providers);
        Map<String, StringBuilder> chapters = new LinkedHashMap<>();
        TITLES.values().forEach(title -> chapters.put(title, new StringBuilder()));
        for (Setting setting : catalogue.settings()) {
            chapters.computeIfAbsent(chapter(setting), _ -> new StringBuilder())
                    .append(row(setting));
        }
        StringBuilder text = new StringBuilder(INTRODUCTION);
        chapters.forEach((title, rows) ->
                text.append("\n## ")
                        .append(title)
                        .append(
                                "\n\n| Setting | Value | Default | Source | Takes effect | Environment variable | Description |\n")
                        .append("|---|---|---|---|---|---|---|\n")
                        .append(rows));
        return text.toString();
    }

    private static Map<String, String> titles() {
        Map<String, String> titles = new LinkedHashMap<>();
        titles.put("", "Global");
        titles.put("bootstrap", "Bootstrap");
        titles.put("dynamic", "Dynamic configuration");
        titles.put("postgresql", "PostgreSQL");
        titles.put("tags", "Tags");
        titles.put("restapi", "REST API");
        titles.put("ctl", "REST client");
        titles.put("log", "Log");
        titles.put("journal", "Decision journal");
        titles.put("pgbouncer", "PgBouncer");
        titles.put("watchdog", "Watchdog");
        titles.put("citus", "Citus");
        return titles;
    }

    private static String chapter(Setting setting) {
        String section = setting.path().getFirst();
        if (TITLES.containsKey(section)) {
            return TITLES.getOrDefault(section, section);
        }
        boolean shared = setting.layer() == Setting.Layer.DYNAMIC;
        String key = shared ? "dynamic" : setting.path().size() == 1 ? "" : section;
        return TITLES.getOrDefault(key, "DCS `" + section + "`");
    }

    private static String row(Setting setting) {
        List<String> cells =
                List.of(
                        "`" + setting.name() + "`",
                        setting.type().allowed(),
                        setting.defaultText() == null ? "" : "`" + setting.defaultText() + "`",
                        source(setting.layer()),
                        takesEffect(setting),
                        setting.variable() == null ? "" : "`PATRONI_" + setting.variable() + "`",
                        description(setting));
        return "| " + String.join(" | ", cells) + " |\n";
    }

    private static String source(Setting.Layer layer) {
        return switch (layer) {
            case LOCAL -> "local";
            case DYNAMIC -> "dynamic";
            case BOTH -> "both";
        };
    }

    private static String takesEffect(Setting setting) {
        return switch (setting.effect()) {
            case RESTART -> "agent restart";
            case RELOAD -> "reload";
            case SERVER -> "PostgreSQL restart";
            case ONCE -> "bootstrap";
        };
    }

    private static String description(Setting setting) {
        String need =
                switch (setting.need()) {
                    case OPTIONAL -> "";
                    case EXPECTED -> " Required by `--validate-config`.";
                    case REQUIRED -> " **Required.**";
                };
        return setting.doc() + need + (setting.secret() ? " **Secret.**" : "");
    }
}
