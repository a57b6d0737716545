/**
 * The command line, one class per command. {@link io.lograft.cli.RootCommand} is the entry; {@link io.lograft.cli.CliContext}
 * gives a command the cluster to talk to. A command returns a {@link io.lograft.cli.CliCommandResult}, and does not
 * know in which format that is printed. Options add their commands to the
 * {@link io.lograft.cli.CommandCatalog}.
 *
 * <p>This package has what the commands share. The commands themselves are in a package for each subject.
 *
 * <p>Commands run on the main thread, one per process. They reach a cluster only through the public SDK; their JSON
 * output has stable field names. Start-up time counts: only the noun that was asked for is built, and logging is off.
 */
package io.lograft.cli;
