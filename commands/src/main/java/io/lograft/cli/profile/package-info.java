/**
 * {@code profile …}: named clusters, each with its address and credentials.
 * {@link io.lograft.cli.profile.ConnectionProfileCommand} is the entry, and
 * {@link io.lograft.cli.profile.ConnectionProfileStore} keeps the file. Runs on the main thread, and asks no broker.
 */
package io.lograft.cli.profile;
