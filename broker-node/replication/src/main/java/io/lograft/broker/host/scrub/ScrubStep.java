package io.lograft.broker.host.scrub;

import io.lograft.model.BrokerId;
import io.lograft.model.PartitionId;

/**
 * One step of the scrub, the background verification and repair of logs. {@link ScrubCore} chooses the step. Its caller
 * carries the step out, and reports the outcome before requesting the next one.
 */
public sealed interface ScrubStep {
    PartitionId id();

    /** Verify some batches of the replica here. */
    record Verify(PartitionId id, long offset) implements ScrubStep {}

    /** Overwrite the damage at this offset with a peer's batches. */
    record Patch(PartitionId id, long offset, BrokerId peer) implements ScrubStep {}

    /** Have a peer verify some batches of its replica. */
    record VerifyPeer(PartitionId id, long offset, BrokerId peer) implements ScrubStep {}

    /** Report the replica as lost, if it is still damaged at this offset. */
    record Refill(PartitionId id, long offset) implements ScrubStep {}
}
