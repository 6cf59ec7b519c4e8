package io.tamada.ctl.command;

import io.tamada.client.Outcome;
import io.tamada.ctl.CtlError;
import io.tamada.ctl.output.YamlText;
import io.tamada.ha.model.ConfigDocument;
import io.tamada.io.file.DurableFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(
        name = "configure",
        description =
                "Creates a configuration file for tamadactl with the DCS address and the cluster name.",
        footer = {
            "  tamadactl configure",
            "  tamadactl configure -d 10.0.0.1:2379 -n /service/ --scope batman --force"
        })
final class ConfigureCommand extends CtlCommand {

    private static final String NAMESPACE = "/service/";

    @Option(
            names = {"-c", "--config-file"},
            paramLabel = "PATH",
            description = "File to write. Prompted for if omitted.")
    private @Nullable String file;

    @Option(
            names = {"-d", "--dcs"},
            paramLabel = "URL",
            description = "DCS address, as [scheme://][host][:port]. Prompted for if omitted.")
    private @Nullable String store;

    @Option(
            names = {"-n", "--namespace"},
            paramLabel = "PATH",
            description = "DCS namespace. Prompted for if omitted.")
    private @Nullable String namespace;

    @Option(names = "--scope", paramLabel = "CLUSTER", description = "Default cluster name.")
    private @Nullable String scope;

    @Option(names = "--force", description = "Do not prompt; overwrite an existing file.")
    private boolean force;

    @Override
    protected Outcome execute() {
        String usual = ctl.host().home().resolve(".config/tamada/tamadactl.yaml").toString();
        Path target = Path.of(chosen(file, "Configuration file", usual));
        String url = chosen(store, "DCS connect url", null);
        String path = chosen(namespace, "Namespace", NAMESPACE);
        Map<String, @Nullable Object> root = new LinkedHashMap<>();
        root.put("namespace", path);
        if (scope != null) {
            root.put("scope", scope);
        }
        ConfigDocument document = ctl.withDcs(ConfigDocument.of(root), url);
        if (Files.exists(target)) {
            ctl.confirm(force, "configure", "Are you sure you want to replace " + target + "?");
        }
        write(target, YamlText.of(document.root()));
        console().line("Written: " + target);
        return Outcome.DONE;
    }

    private String chosen(@Nullable String given, String question, @Nullable String defaultValue) {
        if (given != null) {
            return given;
        }
        if (!force) {
            return ctl.dialogue().ask(question, defaultValue);
        }
        if (defaultValue == null) {
            throw new CtlError("--force requires the DCS address: --dcs URL");
        }
        return defaultValue;
    }

    private static void write(Path file, String text) {
        try {
            Path directory = file.toAbsolutePath().getParent();
            if (directory != null) {
                DurableFiles.createDirectories(directory);
            }
            if (Files.notExists(file, LinkOption.NOFOLLOW_LINKS)) {
                // The address of the DCS may contain a password, and the user may add others.
                Files.createFile(
                        file, PosixFilePermissions.asFileAttribute(DurableFiles.OWNER_ONLY));
            }
            Files.write(file, List.of(text.stripTrailing()));
        } catch (IOException e) {
            throw new CtlError("Could not write %s: %s".formatted(file, CtlError.text(e)));
        }
    }
}
