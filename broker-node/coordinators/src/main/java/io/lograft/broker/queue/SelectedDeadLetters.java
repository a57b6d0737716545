package io.lograft.broker.queue;

import io.lograft.model.PartitionId;
import java.util.List;

/**
 * The dead letters that a user has selected from one partition of the dead-letter topic for a redrive, which offers
 * them to the queue's workers again.
 *
 * @param oldestOffset that partition no longer has dead letters of the queue before this offset
 */
public record SelectedDeadLetters(PartitionId from, List<ParsedDeadLetter> letters, long oldestOffset) {}
