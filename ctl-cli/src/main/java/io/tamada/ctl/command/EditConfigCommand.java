package io.tamada.ctl.command;

import com.github.difflib.DiffUtils;
import com.github.difflib.UnifiedDiffUtils;
import io.tamada.client.ConfigCheck;
import io.tamada.client.OperationResult;
import io.tamada.client.Outcome;
import io.tamada.client.Verdict;
import io.tamada.client.internal.ClusterAccess;
import io.tamada.client.internal.ClusterDcs;
import io.tamada.client.internal.config.ConfigChange;
import io.tamada.client.internal.config.ConfigEdit;
import io.tamada.client.internal.config.ConfigPast;
import io.tamada.client.internal.config.ConfigReview;
import io.tamada.client.internal.config.YamlText;
import io.tamada.configuration.ConfigDifference;
import io.tamada.ctl.ConfigSource;
import io.tamada.ctl.Ctl;
import io.tamada.ctl.CtlError;
import io.tamada.ctl.output.ConfigText;
import io.tamada.ctl.terminal.Colors;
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
            "  tamadactl edit-config batman --apply patch.yaml",
            "  tamadactl edit-config batman -p shared_preload_libraries=auto_explain --check",
            "  tamadactl edit-config batman --undo"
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

    @Option(
            names = "--check",
            description =
                    "Have every member try the change, or the present configuration if no change is given, and change nothing. Exits with 1 if there is a problem.")
    private boolean check;

    @Option(
            names = "--undo",
            description =
                    "Restore the configuration as it was before the last change. A pause is left as it is.")
    private boolean undo;

    @Option(
            names = "--steps",
            paramLabel = "N",
            description = "With --undo: the number of changes to undo. Default: 1.")
    private @Nullable Integer steps;

    @Option(names = "--history", description = "Show the last ten changes, without secrets.")
    private boolean history;

    @Option(
            names = "--force",
            description =
                    "Do not ask for confirmation, and do not have the members try the change first.")
    private boolean force;

    EditConfigCommand(Ctl ctl) {
        super(ctl);
    }

    @Override
    protected Outcome act() {
        boolean edits =
                apply != null || replace != null || !settings.isEmpty() || !parameters.isEmpty();
        requireOneAction(edits);
        ClusterDcs target = ctl.openGroup(cluster, group);
        ClusterAccess access = ctl.access(target);
        if (history) {
            console()
                    .print(ConfigText.history(new ConfigPast(access).history(), ctl.host().zone()));
            return Outcome.DONE;
        }
        ConfigEdit edit = new ConfigEdit(target);
        Versioned<ConfigDocument> stored = edit.read();
        ConfigDocument before = stored.value();
        ConfigDocument after;
        if (undo) {
            after = new ConfigPast(access).previous(before, steps == null ? 1 : steps);
        } else if (edits || check) {
            after = ConfigChange.edited(before, file(replace), file(apply), settings, parameters);
        } else {
            after = new ConfigEditor(ctl).edit(target.name(), before);
        }
        ConfigChange change = new ConfigChange(before, after);
        if (!quiet) {
            show(change);
        }
        ConfigReview review = new ConfigReview(access, change);
        if (check) {
            ConfigCheck result = review.everywhere();
            console().print(ConfigText.check(result, Colors.of(ctl.host())));
            console().line("Nothing was changed");
            return result.isAcceptable() ? Outcome.DONE : Outcome.REFUSED;
        }
        if (change.isEmpty()) {
            return Outcome.DONE;
        }
        // A script must not wait for a member that hangs.
        ConfigCheck result = force ? review.here() : review.whereNeeded();
        result.findings().stream().filter(found -> !found.isOk()).forEach(this::warn);
        console().print(ConfigText.restarts(result));
        if (!force && (STDIN.equals(apply) || STDIN.equals(replace))) {
            console().line("Use --force option to apply changes");
            return Outcome.DONE;
        }
        if (!force && !ctl.dialogue().confirm("Apply these changes?")) {
            return Outcome.DONE;
        }
        OperationResult written = edit.write(stored, after);
        if (!written.isSuccess()) {
            throw new CtlError(written.message());
        }
        return report(written);
    }

    @Override
    protected int code(Outcome outcome) {
        return check && !outcome.isSuccess() ? 1 : super.code(outcome);
    }

    private void requireOneAction(boolean edits) {
        if (undo && edits) {
            throw new CtlError("--undo cannot be combined with another change");
        }
        if (history && (undo || edits || check)) {
            throw new CtlError("--history cannot be combined with a change, --undo or --check");
        }
        if (steps != null && (!undo || steps < 1)) {
            throw new CtlError("--steps requires --undo and a number of at least 1");
        }
    }

    /// Only the operator's own edit is shown with its secrets.
    private void show(ConfigChange change) {
        if (change.isEmpty()) {
            console().line(check ? "No change: checking the present configuration" : "Not changed");
        } else if (undo || check) {
            ConfigDifference.between(change.before(), change.after()).forEach(console()::line);
        } else {
            new Pager(ctl).show(diff(change));
        }
    }

    private void warn(Verdict found) {
        String about = found.about().equals(ConfigReview.DOCUMENT) ? "" : found.about() + ": ";
        console().printError("Warning: " + about + found.says());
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
