/**
 * Commands about remote storage: {@code storage status}, {@code storage check} and {@code storage verify}.
 *
 * <p>Entry: {@link io.lograft.cli.remote.StorageCommand}. Threading: one thread, that of the command.
 */
package io.lograft.cli.remote;
