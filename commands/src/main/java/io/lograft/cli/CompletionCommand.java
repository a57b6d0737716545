package io.lograft.cli;

import java.util.concurrent.Callable;
import picocli.AutoComplete;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

/** {@code completion}: prints a tab completion script for bash and zsh. */
@Command(
        name = "completion",
        description = "Print a script for bash and zsh that completes commands and options.",
        footer = {"", "Example, in ~/.bashrc or ~/.zshrc:", "  source <(lograft completion)"})
final class CompletionCommand implements Callable<Integer> {
    @Spec
    private CommandSpec spec;

    @Override
    public Integer call() {
        CliContext context = CliContext.of(spec);
        String script = AutoComplete.bash("lograft", spec.root().commandLine());
        record Completion(String script) {}
        context.print(CliCommandResult.of(new Completion(script), out -> out.print(script)));
        return RootCommand.DONE;
    }
}
