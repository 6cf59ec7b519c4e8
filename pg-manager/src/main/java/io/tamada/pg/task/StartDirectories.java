package io.tamada.pg.task;

import io.tamada.pg.config.file.AutoConf;
import io.tamada.pg.config.file.ConfigFiles;
import io.tamada.pg.format.DataDirectory;
import io.tamada.pg.format.Programs;
import io.tamada.pg.server.LockFiles;
import io.tamada.pg.server.Postmaster;
import io.tamada.pg.settings.Parameters;
import io.tamada.pg.settings.ServerSettings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;

/// Creates the directories in which the server keeps its sockets and statistics, and removes the
/// lock files that a killed one has left.
public final class StartDirectories {

    private final Supplier<ServerSettings> settings;
    private final DataDirectory data;
    private final ConfigFiles files;
    private final AutoConf autoConf;
    private final Programs programs;
    private final Postmaster postmaster;

    public StartDirectories(
            Supplier<ServerSettings> settings,
            DataDirectory data,
            ConfigFiles files,
            AutoConf autoConf,
            Programs programs,
            Postmaster postmaster) {
        this.settings = settings;
        this.data = data;
        this.files = files;
        this.autoConf = autoConf;
        this.programs = programs;
        this.postmaster = postmaster;
    }

    void prepare(Parameters parameters) throws IOException, InterruptedException {
        makeDirectories(parameters);
        LockFiles locks = new LockFiles(data, postmaster);
        locks.releaseData();
        locks.releaseSockets(socketDirectories(parameters), settings.get().listen.firstPort());
    }

    private void makeDirectories(Parameters parameters) throws IOException, InterruptedException {
        if (!data.version().atLeast(150_000) && !settings.get().configDir.equals(data.root())) {
            // Debian's own file puts it under /run. Without it, the server runs but keeps no
            // statistics.
            boolean _ =
                    data.file(programs.configured(files.conf(), "stats_temp_directory"))
                            .toFile()
                            .mkdirs();
        }
        for (String name : List.of("unix_socket_directories", "stats_temp_directory")) {
            String value = parameters.values().getOrDefault(name, "");
            for (String directory : value.split(",", -1)) {
                if (directory.strip().startsWith("/")) {
                    Files.createDirectories(Path.of(directory.strip()));
                }
            }
        }
    }

    private String socketDirectories(Parameters written) throws IOException, InterruptedException {
        String parameter = "unix_socket_directories";
        // Asking the server binary takes longer.
        String own = autoConf.setsAny(Set.of(parameter)) ? null : written.values().get(parameter);
        return own != null ? own : programs.configured(files.conf(), parameter);
    }
}
