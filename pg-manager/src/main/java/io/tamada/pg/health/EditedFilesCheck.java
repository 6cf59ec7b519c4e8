package io.tamada.pg.health;

import io.tamada.ha.model.AlarmCode;
import io.tamada.ha.model.Finding;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Supplier;

/// Reports configuration files that someone has edited, because the agent will overwrite them.
record EditedFilesCheck(Supplier<List<Path>> files) implements Check<CheckedServer> {

    /// `postgresql.conf`, `pg_hba.conf` or `pg_ident.conf` differs from what the agent wrote. The
    /// agent overwrites it at the next change, reload or start. Put the change into
    /// `postgresql.parameters`, `pg_hba` or `pg_ident`, then run `tamadactl reload demo NAME`.
    private static final AlarmCode CODE =
            AlarmCode.warning("configuration_file_edited", "Configuration file was edited");

    @Override
    public String id() {
        return CODE.id();
    }

    @Override
    public boolean mayBeTransient() {
        return true;
    }

    @Override
    public List<Finding> run(CheckedServer server) {
        String message = " differs from what the agent wrote, and the change will be lost";
        String remedy =
                "put the change into the cluster's configuration, then run tamadactl reload to write the file again";
        return files.get().stream().map(file -> CODE.finding(file + message, remedy)).toList();
    }
}
