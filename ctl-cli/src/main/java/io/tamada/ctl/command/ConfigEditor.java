package io.tamada.ctl.command;

import io.tamada.client.ClientException;
import io.tamada.ctl.ConfigSource;
import io.tamada.ctl.Ctl;
import io.tamada.ctl.CtlError;
import io.tamada.ctl.output.YamlText;
import io.tamada.ctl.terminal.Executables;
import io.tamada.ha.model.ConfigDocument;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/// Opens a configuration in the user's editor.
record ConfigEditor(Ctl ctl) {

    private static final List<String> DEFAULTS = List.of("editor", "vi");

    /// @throws CtlError if there is no editor, if it fails, or if the result is not a mapping; in
    ///   the last case the file is kept
    ConfigDocument edit(String cluster, ConfigDocument before) {
        String editor = editor();
        Path file;
        try {
            file = Files.createTempFile(cluster + "-config-", ".yaml");
            Files.writeString(file, YamlText.of(before.root()));
        } catch (IOException e) {
            throw new CtlError(
                    "Could not create a temporary file for the editor: " + CtlError.text(e));
        }
        run(editor, file);
        ConfigDocument after;
        try {
            after = YamlText.parseMapping(ConfigSource.text(file), file.toString());
        } catch (ClientException e) {
            throw new CtlError(
                    "%s. Nothing was changed. Your edits were saved; correct them and apply them with --replace %s"
                            .formatted(CtlError.text(e), file));
        }
        delete(file);
        return after;
    }

    private String editor() {
        return Executables.find("EDITOR", DEFAULTS, ctl.host().environment())
                .orElseThrow(() ->
                        new CtlError(
                                "No editor found: set EDITOR, or change single values with -s KEY=VALUE"));
    }

    private static void run(String editor, Path file) {
        // Use a shell because $EDITOR may contain arguments. The file name is passed as an
        // argument,
        // not interpolated.
        var command = List.of("/bin/sh", "-c", "exec " + editor + " \"$1\"", "sh", file.toString());
        int code;
        try {
            code = new ProcessBuilder(command).inheritIO().start().waitFor();
        } catch (IOException e) {
            delete(file);
            throw new CtlError("Could not start the editor: " + CtlError.text(e));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new CtlError.Aborted();
        }
        if (code != 0) {
            delete(file);
            throw new CtlError("Editor exited with return code " + code);
        }
    }

    private static void delete(Path file) {
        try {
            Files.deleteIfExists(file);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
