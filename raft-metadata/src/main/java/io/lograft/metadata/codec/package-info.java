/**
 * Serializes metadata commands, records and replies as defined in {@code metadata_log.proto}.
 *
 * <p>The Raft log, the metadata store and the controller's stream of changes all use this format. Unknown content
 * causes an exception that names it. A voter that skipped a command would diverge from the others, so it stops instead.
 * Stateless and thread-safe.
 */
package io.lograft.metadata.codec;
