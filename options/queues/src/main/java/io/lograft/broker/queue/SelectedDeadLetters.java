package io.lograft.broker.queue;

import io.lograft.model.PartitionId;
import java.util.List;

/**
 * The records that a user has selected from one partition of a queue's dead-letter topic, to be delivered to the
 * queue's consumers again (a redrive).
 *
 * @param oldestOffset the offset below which that partition no longer holds any of this queue's dead letters
 */
public record SelectedDeadLetters(PartitionId from, List<ParsedDeadLetter> letters, long oldestOffset) {}
