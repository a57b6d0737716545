package io.lograft.cli.remote;

import io.lograft.cli.ParentOnlyCommand;
import picocli.CommandLine.Command;

/** {@code storage …}: the CLI commands that show, test and verify remote storage. */
@Command(
        name = "storage",
        description = "Show, test and verify the remote storage of tiered topics.",
        subcommands = {
            RemoteStorageStatusCommand.class,
            CheckRemoteStorageCommand.class,
            VerifyRemoteStorageCommand.class
        })
public final class RemoteStorageCommand extends ParentOnlyCommand {}
