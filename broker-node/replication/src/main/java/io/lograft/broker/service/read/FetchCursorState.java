package io.lograft.broker.service.read;

import io.lograft.broker.replica.FetchDecision;
import java.util.Optional;

/**
 * What a {@link PartitionFetchCursor} lets its reader do next. The state also changes between reads, such as when the
 * fetch offset is refused, the leader changes, or the disk answers.
 */
public sealed interface FetchCursorState extends FetchReadResult {

    /** Returns why nothing more can be read, or empty unless the cursor is {@link Refused}. */
    default Optional<FetchDecision.Refused> refusal() {
        return this instanceof Refused refused ? Optional.of(refused.why()) : Optional.empty();
    }

    /** Nothing holds the reader up. {@link PartitionFetchCursor#poll} says whether there are records to read now. */
    record Clear() implements FetchCursorState {
        static final Clear INSTANCE = new Clear();
    }

    /**
     * The disk reads for this cursor. A reader of several partitions reads no other one meanwhile, so that its limits
     * still hold for the result. It is woken when the read ends, or when the disk does not answer.
     */
    record WaitingForDisk() implements FetchCursorState {
        static final WaitingForDisk INSTANCE = new WaitingForDisk();
    }

    /**
     * Nothing more can be read, and the cursor is closed.
     *
     * @param isAtLostObject true if the next records are missing from remote storage, or damaged there
     */
    record Refused(FetchDecision.Refused why, boolean isAtLostObject) implements FetchCursorState {}
}
