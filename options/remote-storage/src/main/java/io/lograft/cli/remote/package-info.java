/**
 * Commands about remote storage: {@code storage status}, {@code storage check} and {@code storage verify}.
 * {@link io.lograft.cli.remote.RestoreCommands} has the verbs of {@code topic} and {@code cluster} that back up,
 * restore and purge.
 *
 * <p>Entry: {@link io.lograft.cli.remote.RemoteStorageCommand}. Threading: one thread, that of the command.
 */
package io.lograft.cli.remote;
