package io.lograft.broker.host.repair;

import io.lograft.broker.log.damage.DamagedRange;
import io.lograft.model.BrokerId;
import java.util.List;

/** One step of a replica's repair. The caller of {@link ReplicaRepairCore#next} completes it before it asks for another. */
public sealed interface RepairStep {
    /** Verify about so many bytes from this offset on, and record their damage in the log. */
    record Inspect(long offset, int bytesMax) implements RepairStep {}

    /** Get the batches at this offset from the source, and write them to the rebuild of their segment. */
    record Fill(long offset, RepairSource source) implements RepairStep {}

    /** Finish the rebuild, and replace its segment. */
    record ReplaceSegment() implements RepairStep {}

    /** Replay a part of the log, to correct the producer states. */
    record ReplayProducers() implements RepairStep {}

    /** Stop holding back producers. */
    record ResumeWrites() implements RepairStep {}

    /** Record that no source has these ranges, so that followers can copy the rest of the log. */
    record MarkUnavailable(List<DamagedRange> ranges) implements RepairStep {}

    /** Decide an operator's request to give up a range. These sources may still have a copy. */
    record DecideGiveUp(List<RepairSource> doubtful) implements RepairStep {}

    /** Tell the operator whether the range is gone. */
    record CompleteGiveUp() implements RepairStep {}

    /** Have a peer verify some batches of its replica. */
    record VerifyPeer(long offset, BrokerId peer) implements RepairStep {}

    /** Report the replica as lost, so that it is copied again. */
    record Refill() implements RepairStep {}

    /** If this replica leads, let another one lead. */
    record TransferLeadership() implements RepairStep {}

    /** Asks a broker for its kept copies, each of which then is a source of its own. */
    record ListKeptCopies(RepairSource.KeptCopies source) implements RepairStep {}
}
