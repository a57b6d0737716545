package io.lograft.cli.remote;

import io.lograft.cli.NounCommand;
import picocli.CommandLine.Command;

/** {@code storage …}: the CLI commands that show, test and verify remote (tiered) storage. */
@Command(
        name = "storage",
        description = "Show, test and verify the remote storage of tiered topics.",
        subcommands = {StorageStatusCommand.class, CheckStorageCommand.class, VerifyStorageCommand.class})
public final class StorageCommand extends NounCommand {}
