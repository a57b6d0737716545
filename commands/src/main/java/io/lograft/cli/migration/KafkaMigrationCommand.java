package io.lograft.cli.migration;

import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** {@code kafka …}: groups the CLI's command for migrating from Kafka. */
@Command(name = "kafka", description = "Migrate from Kafka.", subcommands = KafkaImportCommand.class)
public final class KafkaMigrationCommand implements Callable<Integer> {
    @Spec
    private CommandSpec spec;

    @Override
    public Integer call() {
        throw new ParameterException(spec.commandLine(), "a verb is missing");
    }
}
