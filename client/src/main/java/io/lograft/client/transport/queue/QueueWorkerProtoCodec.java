package io.lograft.client.transport.queue;

import io.lograft.client.core.queue.LeasedOffsetRange;
import io.lograft.client.core.queue.QueueWorkerDecision;
import io.lograft.client.core.queue.QueueWorkerEffect;
import io.lograft.model.PartitionId;
import io.lograft.proto.v1.PartitionSettlements;
import io.lograft.proto.v1.QueueOffsets;
import io.lograft.proto.v1.QueuePartitionId;
import io.lograft.proto.v1.SettleAction;
import io.lograft.proto.v1.WorkerCompany;
import io.lograft.wire.WireBytes;
import java.util.List;

/** Converts a queue worker's partitions, offset ranges and settlements to and from Protobuf messages. Pure. */
public final class QueueWorkerProtoCodec {
    private QueueWorkerProtoCodec() {}

    public static QueuePartitionId message(PartitionId partition) {
        return QueuePartitionId.newBuilder()
                .setTopicId(WireBytes.topicId(partition.topic()))
                .setPartition(partition.partition())
                .build();
    }

    static PartitionId partition(QueuePartitionId message) {
        return new PartitionId(WireBytes.topicId(message.getTopicId()), message.getPartition());
    }

    static List<LeasedOffsetRange> ranges(List<QueueOffsets> messages) {
        return messages.stream()
                .map(run -> new LeasedOffsetRange(run.getFirst(), run.getLast()))
                .toList();
    }

    static PartitionSettlements message(QueueWorkerEffect.Settle<?> settle) {
        PartitionSettlements.Builder message =
                PartitionSettlements.newBuilder().setNumber(settle.number()).setPartition(message(settle.partition()));
        for (LeasedOffsetRange run : settle.reclaim()) {
            message.addReclaim(QueueOffsets.newBuilder().setFirst(run.first()).setLast(run.last()));
        }
        settle.spans().forEach(range -> message.addSpans(message(range)));
        return message.build();
    }

    public static PartitionSettlements.Span message(QueueWorkerEffect.SettledRange range) {
        QueueWorkerDecision verdict = range.decision();
        PartitionSettlements.Span.Builder span = PartitionSettlements.Span.newBuilder()
                .setFirst(range.first())
                .setLast(range.last())
                .setReason(verdict.reason())
                .setAction(
                        switch (verdict.kind()) {
                            case ACK -> SettleAction.SETTLE_ACTION_ACK;
                            case RETRY -> SettleAction.SETTLE_ACTION_RETRY;
                            case REJECT -> SettleAction.SETTLE_ACTION_REJECT;
                            case RENEW -> SettleAction.SETTLE_ACTION_RENEW;
                            case UNTRIED -> SettleAction.SETTLE_ACTION_UNTRIED;
                        });
        if (verdict.backoffMs() != QueueWorkerDecision.BY_QUEUE) {
            span.setPauseMs(verdict.backoffMs());
        }
        return span.build();
    }

    static WorkerCompany message(QueueWorkerEffect.WorkerIsolation isolation) {
        return switch (isolation) {
            case SHARED -> WorkerCompany.WORKER_COMPANY_SHARED;
            case DRAINING -> WorkerCompany.WORKER_COMPANY_DRAINING;
            case ALONE -> WorkerCompany.WORKER_COMPANY_ALONE;
        };
    }
}
