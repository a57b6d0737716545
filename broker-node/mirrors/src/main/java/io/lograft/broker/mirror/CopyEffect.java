package io.lograft.broker.mirror;

import io.lograft.metadata.command.TopicLink;
import io.lograft.record.RecordBatch;
import java.util.List;

/** An action that a mirrored partition's {@link PartitionCopy} returns for its shell to carry out, in order. */
public sealed interface CopyEffect {

    /** Appends the batches, only if the log ends at the first one's offset. They follow each other without a gap. */
    record Append(List<RecordBatch> batches) implements CopyEffect {}

    /** Deletes the records below this offset, which is committed. */
    record AdvanceLogStart(long offset) implements CopyEffect {}

    record ReportGap(TopicLink.Gap gap) implements CopyEffect {}

    record ReportFailure(String reason) implements CopyEffect {}
}
