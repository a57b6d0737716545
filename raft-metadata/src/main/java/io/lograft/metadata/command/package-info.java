/**
 * The value types of the metadata log: commands that request a change, the records that result from it, and replies.
 *
 * <p>Anything that could differ between voters (times, random ids, external input) is put into the command before it
 * enters the log. A {@link io.lograft.metadata.command.MetadataRecord} is the complete new state of one entity, or its
 * removal, so the current state is just a list of records. All types are immutable. This package uses only
 * {@code io.lograft.model}.
 */
package io.lograft.metadata.command;
