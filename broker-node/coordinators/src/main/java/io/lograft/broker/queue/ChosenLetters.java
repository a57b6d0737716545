package io.lograft.broker.queue;

import io.lograft.model.PartitionId;
import java.util.List;

/**
 * Letters that a user has chosen for a redrive, from one partition of dead letters.
 *
 * @param oldestOffset that partition has no letter of the queue before this offset any more
 */
public record ChosenLetters(PartitionId from, List<Letter> letters, long oldestOffset) {}
