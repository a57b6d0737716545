package io.lograft.broker.mirror;

import io.lograft.metadata.command.TopicLink;
import io.lograft.record.RecordBatch;
import java.util.List;

/**
 * An action requested by {@link MirrorPartitionCore}, the state machine that copies one partition from another cluster.
 * The caller carries out the actions in order.
 */
public sealed interface MirrorPartitionEffect {

    /** Appends the batches, only if the log ends at the first one's offset. They follow each other without a gap. */
    record Append(List<RecordBatch> batches) implements MirrorPartitionEffect {}

    /** Deletes the records below this offset, which is committed. */
    record AdvanceLogStart(long offset) implements MirrorPartitionEffect {}

    /** Stores a gap before the append that fills it. One from offset 0 is no loss unless groups' offsets were copied. */
    record ReportGap(TopicLink.Gap gap) implements MirrorPartitionEffect {}

    record ReportFailure(String reason) implements MirrorPartitionEffect {}
}
