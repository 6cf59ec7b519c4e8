package io.tamada.agent;

import io.tamada.configuration.ConfigurationReader;
import io.tamada.configuration.Diagnostic;
import io.tamada.configuration.GivenSettings;
import io.tamada.configuration.YamlWriter;
import io.tamada.ha.dcs.DcsProviders;
import io.tamada.ha.model.ConfigDocument;
import io.tamada.ha.model.internal.Errors;
import io.tamada.node.generate.Generator;
import java.io.Console;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.sql.SQLException;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Implements `--generate-sample-config` and `--generate-config`.
record GenerateTask(
        PrintStream out, PrintStream err, Map<String, String> environment, DcsProviders providers) {

    private static final String HEAD =
            """
            # Replace every #FIXME. Run tamada --validate-config FILE to list the remaining ones.
            # All members need the same passwords, also that of restapi.authentication.
            """;

    int run(Options options) {
        GivenSettings given = new ConfigurationReader(null, environment, providers).environment();
        for (Diagnostic finding : given.findings()) {
            err.println("tamada: " + finding);
        }
        if (!given.findings().isEmpty()) {
            return AgentMain.REFUSED;
        }
        Generator generator = new Generator(given.document(), environment, providers);
        try {
            ConfigDocument document =
                    options.task() == Options.Task.SAMPLE
                            ? generator.sample()
                            : generator.of(
                                    options.dsn(),
                                    GenerateTask::typedPassword,
                                    text -> err.println("tamada: warning: " + text));
            write(HEAD + YamlWriter.block(document.root()), options.file());
            return AgentMain.OK;
        } catch (IllegalArgumentException | SQLException e) {
            err.println("tamada: " + Errors.text(e).replaceAll("\\s*\\n\\s*", " "));
        } catch (IOException e) {
            err.println("tamada: cannot write " + options.file() + ": " + e);
        }
        return AgentMain.REFUSED;
    }

    // The console is null in a minimal Java runtime.
    @SuppressWarnings("SystemConsoleNull")
    private static @Nullable String typedPassword() {
        Console console = System.console();
        char[] typed =
                console != null && console.isTerminal() ? console.readPassword("Password: ") : null;
        return typed == null ? null : new String(typed);
    }

    /// Creates the file readable only by its owner, because it contains passwords.
    private void write(String text, @Nullable Path file) throws IOException {
        if (file == null) {
            out.print(text);
            return;
        }
        Path parent = file.toAbsolutePath().getParent();
        if (parent != null) {
            Files.createDirectories(parent);
        }
        if (Files.notExists(file)) {
            Files.createFile(
                    file,
                    PosixFilePermissions.asFileAttribute(
                            PosixFilePermissions.fromString("rw-------")));
        } else if (Files.isRegularFile(file)) {
            Set<PosixFilePermission> permissions = Files.getPosixFilePermissions(file);
            if (permissions.remove(PosixFilePermission.OTHERS_READ)) {
                Files.setPosixFilePermissions(file, permissions);
            }
        }
        Files.writeString(file, text);
    }
}
