package io.tamada.ctl.command;

import com.github.difflib.DiffUtils;
import com.github.difflib.UnifiedDiffUtils;
import io.tamada.client.ClusterClient;
import io.tamada.client.ConfigCheck;
import io.tamada.client.ConfigTrial;
import io.tamada.client.Operation;
import io.tamada.client.OperationResult;
import io.tamada.client.Outcome;
import io.tamada.client.Reason;
import io.tamada.client.UserInput;
import io.tamada.client.Verdict;
import io.tamada.ctl.CtlError;
import io.tamada.ctl.output.ConfigText;
import io.tamada.ctl.output.YamlText;
import io.tamada.ctl.terminal.Colors;
import io.tamada.ctl.terminal.Pager;
import io.tamada.ha.limits.Input;
import io.tamada.ha.model.ConfigDocument;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(
        name = "edit-config",
        description = "Changes the dynamic configuration of a cluster.",
        footer = {
            "  tamadactl edit-config batman",
            "  tamadactl edit-config batman -s loop_wait=5 -p max_connections=200 --force",
            "  tamadactl edit-config batman -s synchronous_mode=null",
            "  tamadactl edit-config batman --apply patch.yaml",
            "  tamadactl edit-config batman -p shared_preload_libraries=auto_explain --check",
            "  tamadactl edit-config batman --undo"
        })
final class EditConfigCommand extends GroupCommand {

    private static final int CONTEXT_LINES = 3;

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
                    "Check the change on every member without applying it. With no change, check the current configuration. Exits with 1 if there is a problem.")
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
                    "Do not ask for confirmation, and do not check the change on the members first.")
    private boolean force;

    private ConfigDocument original = ConfigDocument.EMPTY;
    private ConfigDocument edited = ConfigDocument.EMPTY;

    @Override
    protected Outcome execute() {
        boolean edits =
                apply != null || replace != null || !settings.isEmpty() || !parameters.isEmpty();
        requireOneAction(edits);
        ClusterClient target = ctl.openGroupUnchecked(cluster, group);
        if (history) {
            console().print(ConfigText.history(target.configHistory(), ctl.host().zone()));
            return Outcome.DONE;
        }
        // With --force, a script must not wait for a member that hangs.
        ConfigTrial trial =
                check ? ConfigTrial.ALWAYS : force ? ConfigTrial.NONE : ConfigTrial.IF_NEEDED;
        Operation<ConfigCheck> edit =
                target.prepare().editConfig(before -> edited(target, before, edits), trial);
        if (!quiet) {
            show(edit.plan());
        }
        if (check) {
            console().print(ConfigText.check(edit.plan(), Colors.of(ctl.host())));
            console().line("Nothing was changed");
            return edit.plan().isAcceptable() ? Outcome.DONE : Outcome.REFUSED;
        }
        while (!edited.equals(original) && isConfirmed(edit.plan())) {
            // For patronictl, a concurrent change of any setting is an error.
            if (ctl.asPatronictl() && !target.config().equals(original)) {
                throw new CtlError("Config modification aborted due to concurrent changes");
            }
            OperationResult result = edit.run();
            if (force || result.reason() != Reason.CONFLICT) {
                return report(requireSuccess(result));
            }
            // If the stored configuration is unchanged, the conflict is a new finding of the
            // members' checks. Prepare the same edit again, and show it.
            edit = target.prepare().editConfig(now -> sameEdit(now, result), trial);
            console().line("The cluster has changed meanwhile, so nothing was done yet.");
        }
        return Outcome.DONE;
    }

    private ConfigDocument sameEdit(ConfigDocument now, OperationResult conflict) {
        if (!now.equals(original)) {
            throw new CtlError.Failed(conflict);
        }
        return edited;
    }

    /// Shows the plan, and asks unless `--force` was given.
    private boolean isConfirmed(ConfigCheck plan) {
        if (!undo && !plan.misplaced().isEmpty()) {
            ctl.failIfStrict("Nothing was changed. " + String.join("; ", plan.misplaced()));
        }
        plan.findings().stream().filter(found -> !found.isOk()).forEach(this::warn);
        ctl.remark(ConfigText.restarts(plan));
        if (!force && (STDIN.equals(apply) || STDIN.equals(replace))) {
            ctl.failIfStrict("Nothing was changed: a change from standard input requires --force");
            console().line("Use --force option to apply changes");
            return false;
        }
        if (!force && !ctl.dialogue().confirm("Apply these changes?")) {
            ctl.failIfStrict("Aborted edit-config");
            return false;
        }
        return true;
    }

    @Override
    protected int exitCodeFor(Outcome outcome) {
        return check && !outcome.isSuccess() ? 1 : super.exitCodeFor(outcome);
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

    /// Returns the new configuration.
    private ConfigDocument edited(ClusterClient target, ConfigDocument before, boolean edits) {
        original = before;
        if (undo) {
            int count = steps == null ? 1 : steps;
            edited =
                    force
                            ? target.previousConfig(before, count)
                            : target.previousConfig(before, count, this::askSecret);
        } else if (edits || check) {
            edited = withOptions(before);
        } else {
            edited = replacing(before, new ConfigEditor(ctl).edit(target.scope(), before));
        }
        return edited;
    }

    private String askSecret(String place) {
        return ctl.dialogue()
                .askHidden(
                        "Enter the text that ****** replaces in "
                                + place
                                + ", including its quotes");
    }

    /// Applies the edits in this order: replacement, patch, single settings, PostgreSQL parameters.
    private ConfigDocument withOptions(ConfigDocument before) {
        ConfigDocument replacement = file(replace);
        ConfigDocument patch = file(apply);
        // Patching an empty document drops the null values.
        ConfigDocument result =
                replacement == null
                        ? before
                        : ConfigDocument.EMPTY.patched(replacing(before, replacement));
        if (patch != null) {
            result = result.patched(patch);
        }
        List<String> assignments = new ArrayList<>(settings);
        parameters.forEach(parameter -> assignments.add("postgresql.parameters." + parameter));
        for (String assignment : assignments) {
            int equals = assignment.indexOf('=');
            if (equals < 1) {
                throw new CtlError("Invalid parameter setting " + assignment);
            }
            String path = assignment.substring(0, equals).strip();
            if (path.split("\\.", -1).length > Input.DEPTH_MAX) {
                throw new CtlError(
                        "A setting is nested too deeply; the limit is %d levels"
                                .formatted(Input.DEPTH_MAX));
            }
            result =
                    result.with(path, YamlText.parse(assignment.substring(equals + 1), assignment));
        }
        return result;
    }

    /// Refuses an empty replacement before further options add to it.
    private ConfigDocument replacing(ConfigDocument before, ConfigDocument replacement) {
        ConfigDocument kept = UserInput.replacement(before, replacement);
        if (!kept.equals(replacement)) {
            ctl.remark(
                    "Keeping synchronous_mode and its settings. To turn it off, set it to false.");
        }
        return kept;
    }

    /// Shows the change. Only an edit that the operator has just written is shown as a diff, which
    /// includes secrets.
    private void show(ConfigCheck plan) {
        if (edited.equals(original)) {
            console().line(check ? "No change: checking the present configuration" : "Not changed");
        } else if (undo || check) {
            plan.changes().forEach(console()::line);
        } else {
            new Pager(ctl).show(diff(original, edited));
        }
    }

    private void warn(Verdict found) {
        String about = found.about().equals("configuration") ? "" : found.about() + ": ";
        console().printError("Warning: " + about + found.says());
    }

    private @Nullable ConfigDocument file(@Nullable String name) {
        if (name == null) {
            return null;
        }
        return YamlText.parseMapping(read(name), name.equals(STDIN) ? "standard input" : name);
    }

    /// A unified diff of the two configurations as YAML.
    private List<String> diff(ConfigDocument before, ConfigDocument after) {
        List<String> old = YamlText.of(before.root()).lines().toList();
        List<String> now = YamlText.of(after.root()).lines().toList();
        List<String> lines =
                UnifiedDiffUtils.generateUnifiedDiff(
                        ctl.asPatronictl() ? "" : "before",
                        ctl.asPatronictl() ? "" : "after",
                        old,
                        DiffUtils.diff(old, now),
                        CONTEXT_LINES);
        // Like diff(1), leave out the length of a range with one line.
        return lines.stream()
                .map(line -> line.startsWith("@@") ? line.replace(",1 ", " ") : line)
                .toList();
    }
}
