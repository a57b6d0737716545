/**
 * The journal of a log directory, which makes the small appends of all its logs durable with one fsync.
 * {@link io.lograft.broker.log.journal.WriteAheadJournal} writes it,
 * {@link io.lograft.broker.log.journal.JournalContents} reads it after a crash, and a
 * {@link io.lograft.broker.log.journal.JournaledSegmentMark} ties a segment to it. The package knows files and bytes,
 * and neither logs nor threads. The format is in {@code docs/internals/format/journal.md}.
 */
package io.lograft.broker.log.journal;
