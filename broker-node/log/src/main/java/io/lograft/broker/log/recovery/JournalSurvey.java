package io.lograft.broker.log.recovery;

import io.lograft.model.EpochStart;
import java.util.List;
import java.util.Optional;

/**
 * What the write-ahead journals hold for one log.
 *
 * @param hasMarks true if a segment relies on a journal, so that the log was not closed cleanly
 * @param sizeBytes the size of the batches in the journals
 * @param endOffset where these batches end; they are newer than any truncation
 * @param doubtfulFrom from here on the log may lack batches that a damaged block had, even below its recovery point
 * @param epochs where the leader epoch changes among these batches, beginning with the first one
 * @param refusal present if damage of a journal hides where the log has ended
 */
record JournalSurvey(
        boolean hasMarks,
        long sizeBytes,
        long endOffset,
        long doubtfulFrom,
        List<EpochStart> epochs,
        Optional<RecoveryStep.Refuse> refusal) {}
