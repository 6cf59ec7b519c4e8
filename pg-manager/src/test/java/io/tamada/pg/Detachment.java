package io.tamada.pg;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;

/// The ways in which a path can stop leading to a running server, apart from mounts. Each is a
/// shell command in the directory that [#PREPARE] has set up.
public enum Detachment {
    RENAMED("mv volume/data volume/old", true),
    PARENT_RENAMED("mv volume old", true),
    REMOVED("rm -rf volume/data", true),
    PARENT_REMOVED("rm -rf volume", true),
    REPLACED_BY_AN_EMPTY_DIRECTORY("mv volume/data volume/old; mkdir -m 700 volume/data", true),
    REPLACED_BY_A_COPY("mv volume/data volume/old; cp -a volume/old volume/data", true),
    REPLACED_BY_A_STANDBY_COPY(
            "mv volume old; cp -a old volume; touch volume/data/standby.signal", true),
    CONTENT_REPLACED_BY_A_COPY(
            "cp -a volume/data copy; rm -rf volume/data/*; cp -a copy/. volume/data", true),
    REPLACED_BY_A_FILE("mv volume/data volume/old; touch volume/data", true),
    LINK_RETARGETED("cp -a volume copy; ln -sfn copy link", true),
    LINK_REMOVED("rm link", true),
    PARENT_INACCESSIBLE("chmod 0 volume", true),
    INACCESSIBLE("chmod 0 volume/data", false),
    PID_FILE_DELETED("rm volume/data/postmaster.pid", false),
    PID_FILE_EMPTIED(": >volume/data/postmaster.pid", false),
    PID_FILE_GARBLED("printf '\\377\\376' >volume/data/postmaster.pid", false),
    PID_FILE_NAMES_A_STRANGER("sed -i 1s/.*/$PPID/ volume/data/postmaster.pid", false),
    PID_FILE_NAMES_A_BACKEND(
            "f=volume/data/postmaster.pid; p=$(head -n 1 $f);"
                    + " c=$(grep -ls \"^PPid:.$p\\$\" /proc/[0-9]*/status | cut -d/ -f3 | head -n 1);"
                    + " sed -i 1s/.*/$c/ $f",
            false);

    /// The data directory is `link/data`.
    public static final String PREPARE = "mkdir volume; ln -s volume link";

    private final String command;

    /// Whether the path still leads elsewhere after the server has stopped.
    public final boolean lasts;

    Detachment(String command, boolean lasts) {
        this.command = command;
        this.lasts = lasts;
    }

    public void happenIn(Path folder) throws IOException, InterruptedException {
        run(folder, command);
    }

    public static void run(Path folder, String command) throws IOException, InterruptedException {
        Process shell =
                new ProcessBuilder("sh", "-ec", command)
                        .directory(folder.toFile())
                        .redirectErrorStream(true)
                        .start();
        String output = String.join("\n", shell.inputReader().lines().toList());
        assertThat(shell.waitFor()).as(command + ": " + output).isZero();
    }
}
