package io.tamada.pg.config.trial;

import io.tamada.pg.instance.PostgresInstance;
import io.tamada.pg.os.Command;
import io.tamada.pg.settings.Binaries;
import java.util.Locale;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/// Selects the settings that a fallback may restore: the parameters that PostgreSQL reads only at
/// startup, except those for access, encryption, archiving and durability.
final class Restorable {

    private static final Pattern PROTECTED =
            Pattern.compile(
                    "hba_file|ident_file|config_file|data_directory|unix_socket_(group|permissions)|ssl.*"
                            + "|archive_.*|data_sync_retry|wal_log_hints|recovery_.*");

    private Restorable() {}

    /// The result lacks the parameters of libraries, and is empty if `postgres` cannot be run.
    static Set<String> among(Set<String> settings, PostgresInstance instance)
            throws InterruptedException {
        if (settings.isEmpty()) {
            return settings;
        }
        return instance.runner
                .run(
                        Command.of(instance.binaries.path("postgres"), "--describe-config"),
                        Binaries.QUICK)
                .out()
                .lines()
                .map(line -> line.split("\t", -1))
                .filter(columns -> columns.length > 1 && columns[1].equals("postmaster"))
                .map(columns -> columns[0].toLowerCase(Locale.ROOT))
                .filter(name -> settings.contains(name) && !PROTECTED.matcher(name).matches())
                .collect(Collectors.toCollection(TreeSet::new));
    }
}
