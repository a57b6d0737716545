/**
 * {@code metadata …}: the status of the metadata quorum, its voters and its backups. {@link
 * io.lograft.cli.metadata.MetadataQuorumCommand} is the entry. Runs on the main thread; uses the public SDK only.
 */
package io.lograft.cli.metadata;
