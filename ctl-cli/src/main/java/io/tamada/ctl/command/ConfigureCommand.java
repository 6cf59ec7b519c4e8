package io.tamada.ctl.command;

import io.tamada.client.Outcome;
import io.tamada.ctl.Ctl;
import io.tamada.ctl.CtlError;
import io.tamada.ctl.output.YamlText;
import io.tamada.ha.model.ConfigDocument;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(
        name = "configure",
        description = "Writes a configuration file for this tool: which store, which cluster.",
        footerHeading = "%nExamples:%n",
        footer = {
            "  tamadactl configure",
            "  tamadactl configure -d 10.0.0.1:2379 -n /service/ --scope batman --force"
        })
final class ConfigureCommand extends CtlCommand {

    private static final String NAMESPACE = "/service/";

    @Option(
            names = {"-c", "--config-file"},
            paramLabel = "PATH",
            description = "The file; default: asked for.")
    private @Nullable String file;

    @Option(
            names = {"-d", "--dcs"},
            paramLabel = "URL",
            description = "The store, as [scheme://][host][:port]; default: asked for.")
    private @Nullable String store;

    @Option(
            names = {"-n", "--namespace"},
            paramLabel = "PATH",
            description = "Where the store keeps clusters; default: asked for.")
    private @Nullable String namespace;

    @Option(
            names = "--scope",
            paramLabel = "CLUSTER",
            description = "The cluster that is meant where none is named.")
    private @Nullable String scope;

    @Option(names = "--force", description = "Ask nothing; replace a file that is there.")
    private boolean force;

    ConfigureCommand(Ctl ctl) {
        super(ctl);
    }

    @Override
    protected Outcome act() {
        String usual = ctl.world().home().resolve(".config/tamada/tamadactl.yaml").toString();
        Path target = Path.of(chosen(file, "Configuration file", usual));
        String url = chosen(store, "DCS connect url", null);
        String path = chosen(namespace, "Namespace", NAMESPACE);
        Map<String, @Nullable Object> root = new LinkedHashMap<>();
        root.put("namespace", path);
        if (scope != null) {
            root.put("scope", scope);
        }
        ConfigDocument document = ctl.withStore(ConfigDocument.of(root), url);
        if (Files.exists(target)) {
            MemberChoice.confirm(
                    ctl, force, "configure", "Are you sure you want to replace " + target + "?");
        }
        write(target, YamlText.of(document.root()));
        console().line("Written: " + target);
        return Outcome.DONE;
    }

    private String chosen(@Nullable String given, String question, @Nullable String byDefault) {
        if (given != null) {
            return given;
        }
        if (!force) {
            return ctl.dialogue().ask(question, byDefault);
        }
        if (byDefault == null) {
            throw new CtlError("With --force the store has to be named: --dcs URL");
        }
        return byDefault;
    }

    private static void write(Path file, String text) {
        try {
            Path folder = file.toAbsolutePath().getParent();
            if (folder != null) {
                Files.createDirectories(folder);
            }
            Files.write(file, List.of(text.stripTrailing()));
        } catch (IOException e) {
            throw new CtlError("%s can't be written: %s".formatted(file, e.getMessage()));
        }
    }
}
