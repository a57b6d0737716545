/**
 * The controller's decision logic: pure functions from a metadata image and a command to records and a reply.
 *
 * <p>{@link io.lograft.metadata.control.MetadataCommandDispatcher} is the entry point, and delegates to one class for
 * each kind of decision. Everything here is deterministic, runs on each voter in log order, and rejects a bad command
 * with an error code instead of an exception. It knows only the metadata versions that brokers serve.
 *
 * <p>This package uses {@code metadata.placement}, {@code metadata.image},
 * {@code metadata.command} and {@code io.lograft.model}.
 */
package io.lograft.metadata.control;
