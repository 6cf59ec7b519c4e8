package io.tamada.ctl.command;

import io.tamada.client.Outcome;
import java.util.Locale;
import picocli.AutoComplete;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

@Command(
        name = "completion",
        description = "Prints a shell completion script.",
        footer = {
            "  source <(tamadactl completion bash)",
            "  source <(tamadactl completion zsh)",
            "  tamadactl completion fish > ~/.config/fish/completions/tamadactl.fish"
        })
final class CompletionCommand extends CtlCommand {

    /// The supported shells.
    enum Shell {
        BASH,
        ZSH,
        FISH;

        /// The name on the command line.
        @Override
        public String toString() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    @Parameters(paramLabel = "SHELL", description = "${COMPLETION-CANDIDATES}.")
    private Shell shell = Shell.BASH;

    @Spec private CommandSpec spec = CommandSpec.create();

    @Override
    protected Outcome execute() {
        CommandLine root = spec.root().commandLine();
        console()
                .print(
                        switch (shell) {
                            // The bash script detects zsh and enables its bash emulation.
                            case BASH, ZSH -> AutoComplete.bash(spec.root().name(), root);
                            case FISH -> FishCompletion.script(root);
                        });
        return Outcome.DONE;
    }
}
