package io.tamada.ctl.command;

import com.github.difflib.DiffUtils;
import com.github.difflib.UnifiedDiffUtils;
import io.tamada.client.OperationResult;
import io.tamada.client.Outcome;
import io.tamada.client.internal.ClusterDcs;
import io.tamada.client.internal.config.ConfigChange;
import io.tamada.client.internal.config.ConfigEdit;
import io.tamada.client.internal.config.YamlText;
import io.tamada.ctl.ConfigSource;
import io.tamada.ctl.Ctl;
import io.tamada.ctl.CtlError;
import io.tamada.ctl.terminal.Pager;
import io.tamada.ha.model.ConfigDocument;
import io.tamada.ha.model.Versioned;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "edit-config",
        description = "Changes the dynamic configuration of a cluster.",
        footerHeading = "%nExamples:%n",
        footer = {
            "  tamadactl edit-config batman",
            "  tamadactl edit-config batman -s loop_wait=5 -p max_connections=200 --force",
            "  tamadactl edit-config batman -s synchronous_mode=null",
            "  tamadactl edit-config batman --apply patch.yaml"
        })
final class EditConfigCommand extends CtlCommand {

    private static final String STDIN = "-";
    private static final int CONTEXT_LINES = 3;

    @Parameters(
            paramLabel = "CLUSTER",
            arity = "0..1",
            description = "Cluster name. Default: the configured scope.")
    private @Nullable String cluster;

    @Option(names = "--group", paramLabel = "N", description = "Citus group.")
    private @Nullable Integer group;

    @Option(
            names = {"-q", "--quiet"},
            description = "Do not show the diff.")
    private boolean quiet;

    @Option(
            names = {"-s", "--set"},
            paramLabel = "KEY=VALUE",
            description =
                    "Set one value. KEY is a dotted path and VALUE is YAML; null deletes the key.")
    private List<String> settings = new ArrayList<>();

    @Option(
            names = {"-p", "--pg"},
            paramLabel = "NAME=VALUE",
            description =
                    "Set one PostgreSQL parameter: short for -s postgresql.parameters.NAME=VALUE.")
    private List<String> parameters = new ArrayList<>();

    @Option(
            names = "--apply",
            paramLabel = "FILE",
            description = "Apply a YAML file as a patch; - for standard input.")
    private @Nullable String apply;

    @Option(
            names = "--replace",
            paramLabel = "FILE",
            description = "Replace the whole configuration with a YAML file; - for standard input.")
    private @Nullable String replace;

    @Option(names = "--force", description = "Do not ask for confirmation.")
    private boolean force;

    EditConfigCommand(Ctl ctl) {
        super(ctl);
    }

    @Override
    protected Outcome act() {
        ClusterDcs target = ctl.openGroup(cluster, group);
        ConfigEdit edit = new ConfigEdit(target);
        Versioned<ConfigDocument> stored = edit.read();
        ConfigDocument before = stored.value();
        boolean fromEditor =
                apply == null && replace == null && settings.isEmpty() && parameters.isEmpty();
        ConfigDocument after =
                fromEditor
                        ? new ConfigEditor(ctl).edit(target.name(), before)
                        : ConfigChange.edited(
                                before, file(replace), file(apply), settings, parameters);
        ConfigChange change = new ConfigChange(before, after);
        if (change.isEmpty()) {
            if (!quiet) {
                console().line("Not changed");
            }
            return Outcome.DONE;
        }
        if (!quiet) {
            new Pager(ctl).show(diff(change));
        }
        change.warnings().forEach(w -> console().printError("Warning: " + w));
        if (!force && (STDIN.equals(apply) || STDIN.equals(replace))) {
            console().line("Use --force option to apply changes");
            return Outcome.DONE;
        }
        if (!force && !ctl.dialogue().confirm("Apply these changes?")) {
            return Outcome.DONE;
        }
        OperationResult result = edit.write(stored, after);
        if (!result.isSuccess()) {
            throw new CtlError(result.message());
        }
        return report(result);
    }

    private @Nullable ConfigDocument file(@Nullable String name) {
        if (name == null) {
            return null;
        }
        String text = name.equals(STDIN) ? console().readAll() : ConfigSource.text(Path.of(name));
        return YamlText.parseMapping(text, name.equals(STDIN) ? "standard input" : name);
    }

    /// A unified diff of the two configurations as YAML.
    private static List<String> diff(ConfigChange change) {
        List<String> old = YamlText.of(change.before().root()).lines().toList();
        List<String> edited = YamlText.of(change.after().root()).lines().toList();
        return UnifiedDiffUtils.generateUnifiedDiff(
                "before", "after", old, DiffUtils.diff(old, edited), CONTEXT_LINES);
    }
}
