package io.tamada.pg.login;

import io.tamada.io.file.DurableFiles;
import io.tamada.pg.internal.Credentials;
import io.tamada.pg.os.ScratchDirectory;
import io.tamada.pg.sql.ConnInfo;
import io.tamada.pg.sql.Pgpass;
import io.tamada.pg.sql.ServerAddress;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Map;

/// The login of a PostgreSQL tool, without secrets on its command line. Uses a temporary password
/// file.
public final class ToolLogin implements AutoCloseable {

    /// The `application_name` of a tool. It is not the member's name, because a base backup with
    /// that name would be taken for the synchronous standby, and would acknowledge commits for data
    /// that cannot be promoted yet.
    private static final String PROGRAM = "tamada";

    private final ScratchDirectory scratch;
    private final String conninfo;
    private final Map<String, String> environment = new LinkedHashMap<>();

    private ToolLogin(ScratchDirectory scratch, String conninfo) {
        this.scratch = scratch;
        this.conninfo = conninfo;
    }

    /// Returns the login of one of PostgreSQL's programs.
    static ToolLogin to(
            ClientPrograms clients, ServerAddress address, Credentials role, String database)
            throws IOException, InterruptedException {
        ToolLogin login =
                of(clients, address, role, ConnInfo.to(address, role, database).withKeepalives());
        login.environment.put("PGOPTIONS", clients.options(role));
        return login;
    }

    /// Returns the login of a user's script, which gets no session options.
    static ToolLogin forScript(
            ClientPrograms clients, ServerAddress address, Credentials role, String database)
            throws IOException, InterruptedException {
        return of(clients, address, role, ConnInfo.to(address, role, database).withKeepalives());
    }

    private static ToolLogin of(
            ClientPrograms clients, ServerAddress address, Credentials role, ConnInfo given)
            throws IOException, InterruptedException {
        ScratchDirectory scratch = ScratchDirectory.create("tamada-");
        Path directory = scratch.path();
        ConnInfo info = given.put("application_name", PROGRAM).without("sslpassword");
        // The tool may run in another working directory.
        role.files()
                .forEach((key, file) -> {
                    if (Files.exists(file)) {
                        info.put(key, file.toString());
                    }
                });
        String text = info.text(clients.version());
        if (role.sslPassword() != null) {
            // A service file is the only way to keep sslpassword off the command line.
            DurableFiles.write(
                    directory.resolve("service"),
                    "[tamada]\nsslpassword=" + role.sslPassword().reveal() + "\n",
                    DurableFiles.OWNER_ONLY);
            text = text + " service=tamada";
        }
        ToolLogin login = new ToolLogin(scratch, text);
        // Each variable hides the user's own file, so it is set only if there is a secret to pass.
        if (role.sslPassword() != null) {
            login.environment.put("PGSERVICEFILE", directory.resolve("service").toString());
        }
        DurableFiles.write(login.passfile(), Pgpass.lines(address, role), DurableFiles.OWNER_ONLY);
        if (role.password() != null) {
            login.environment.put("PGPASSFILE", login.passfile().toString());
        }
        String krbsrvname = clients.krbsrvname();
        if (krbsrvname != null) {
            login.environment.put("PGKRBSRVNAME", krbsrvname);
        }
        return login;
    }

    private Path passfile() {
        return directory().resolve("pgpass");
    }

    /// Returns the directory of the password file, which exists until this object is closed.
    public Path directory() {
        return scratch.path();
    }

    /// The connection string; without secrets.
    public String conninfo() {
        return conninfo;
    }

    public Map<String, String> environment() {
        return environment;
    }

    @Override
    public void close() {
        scratch.close();
    }
}
