/**
 * The log directories of brokers, as an {@link io.lograft.client.Admin} describes them: {@link
 * io.lograft.client.storage.LogDirectories}.
 *
 * <p>Threading: immutable records.
 */
package io.lograft.client.storage;
