package io.lograft.cli.group;

import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** A picocli mixin for the group id, given as an argument or, as in Kafka's tools, with {@code --group}. */
final class GroupIdOption {
    @Spec(Spec.Target.MIXEE)
    private CommandSpec spec;

    @Parameters(paramLabel = "GROUP", arity = "0..1", description = "Id of the group.")
    private String parameter;

    @Option(names = "--group", paramLabel = "G", description = "The group; the same as the argument.")
    private String option;

    /** The id; ends the command with wrong usage unless exactly one is given. */
    String id() {
        if ((parameter == null) == (option == null)) {
            throw new ParameterException(
                    spec.commandLine(),
                    parameter == null
                            ? "Missing required parameter: 'GROUP'"
                            : "give either GROUP or --group, not both");
        }
        return parameter == null ? option : parameter;
    }
}
