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
                        .anyMatch(rule ->
                                !"trust"
                                        .equals(
                                                bootstrap.authentication(
                                                        rule.fields().getFirst())));
        return found
                ? List.of(
                        CODE.finding(
                                "pg_hba.conf has the trust rules of initdb, so every user of this host can log in as a superuser without a password",
                                "put the rules that you need into postgresql.pg_hba, or replace trust with peer or a password method in the file"))
                : List.of();
    }
}
