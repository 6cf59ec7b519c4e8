package io.tamada.pg.health;

import io.tamada.ha.model.AlarmCode;
import io.tamada.ha.model.Finding;
import io.tamada.pg.config.file.ConfigFiles;
import io.tamada.pg.hba.InitialRules;
import io.tamada.pg.settings.BootstrapSettings;
import io.tamada.pg.settings.ServerConfig;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/// Reports the `trust` rules that `initdb` has left in an existing cluster. Clients may depend on
/// them, so the agent does not remove them.
final class TrustRulesCheck implements Check<CheckedServer> {

    /// `pg_hba.conf` still has the `trust` rules that `initdb` writes by default, so every user of
    /// the host can log in as a superuser without a password. The agent does not change them,
    /// because clients may depend on them.
    ///
    /// Make sure that the superuser has a password, both in PostgreSQL and in
    /// `postgresql.authentication`. Then put the rules that you need into `postgresql.pg_hba`,
    /// which replaces the file, and run `tamadactl reload demo`.
    ///
    /// A `trust` rule that you write into `postgresql.pg_hba` yourself raises no alarm. If
    /// `--generate-config` has copied such a rule and you want to keep it, delete its comment `#
    /// from initdb`.
    private static final AlarmCode CODE =
            AlarmCode.warning("local_users_trusted", "Every local user is trusted");

    @Override
    public String id() {
        return CODE.id();
    }

    @Override
    public List<Finding> run(CheckedServer server) {
        ConfigFiles files = server.files();
        ServerConfig config = files.readConfig();
        BootstrapSettings bootstrap = server.settings().bootstrap;
        List<String> written = new ArrayList<>(bootstrap.hba());
        written.addAll(Objects.requireNonNullElse(config.hba(), List.of()));
        boolean found =
                InitialRules.defaultTrustRules(files.effectiveHba(config), written).stream()
                        .map(rule -> rule.fields().getFirst())
                        .anyMatch(type -> !"trust".equals(bootstrap.authentication(type)));
        return found
                ? List.of(
                        CODE.finding(
                                "pg_hba.conf has the trust rules of initdb, so every user of this host can log in as a superuser without a password",
                                "put the rules that you need into postgresql.pg_hba, or replace trust with peer or a password method in the file"))
                : List.of();
    }
}
