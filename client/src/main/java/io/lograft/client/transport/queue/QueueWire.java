package io.lograft.client.transport.queue;

import io.lograft.client.core.queue.OffsetRun;
import io.lograft.client.core.queue.WorkerEffect;
import io.lograft.client.core.queue.WorkerVerdict;
import io.lograft.model.PartitionId;
import io.lograft.proto.v1.PartitionSettlements;
import io.lograft.proto.v1.QueueOffsets;
import io.lograft.proto.v1.QueuePartitionId;
import io.lograft.proto.v1.SettleAction;
import io.lograft.proto.v1.WorkerCompany;
import io.lograft.wire.WireBytes;
import java.util.List;

/** Converts a queue worker's partitions, offset ranges and settlements to and from Protobuf messages. Pure. */
public final class QueueWire {
    private QueueWire() {}

    public static QueuePartitionId message(PartitionId partition) {
        return QueuePartitionId.newBuilder()
                .setTopicId(WireBytes.topicId(partition.topic()))
                .setPartition(partition.partition())
                .build();
    }

    static PartitionId partition(QueuePartitionId message) {
        return new PartitionId(WireBytes.topicId(message.getTopicId()), message.getPartition());
    }

    static List<OffsetRun> runs(List<QueueOffsets> messages) {
        return messages.stream()
                .map(run -> new OffsetRun(run.getFirst(), run.getLast()))
                .toList();
    }

    static PartitionSettlements message(WorkerEffect.Settle<?> settle) {
        PartitionSettlements.Builder message =
                PartitionSettlements.newBuilder().setNumber(settle.number()).setPartition(message(settle.partition()));
        for (OffsetRun run : settle.reclaim()) {
            message.addReclaim(QueueOffsets.newBuilder().setFirst(run.first()).setLast(run.last()));
        }
        settle.spans().forEach(said -> message.addSpans(message(said)));
        return message.build();
    }

    public static PartitionSettlements.Span message(WorkerEffect.Said said) {
        WorkerVerdict verdict = said.verdict();
        PartitionSettlements.Span.Builder span = PartitionSettlements.Span.newBuilder()
                .setFirst(said.first())
                .setLast(said.last())
                .setReason(verdict.reason())
                .setAction(
                        switch (verdict.kind()) {
                            case ACK -> SettleAction.SETTLE_ACTION_ACK;
                            case RETRY -> SettleAction.SETTLE_ACTION_RETRY;
                            case REJECT -> SettleAction.SETTLE_ACTION_REJECT;
                            case RENEW -> SettleAction.SETTLE_ACTION_RENEW;
                            case UNTRIED -> SettleAction.SETTLE_ACTION_UNTRIED;
                        });
        if (verdict.pauseMs() != WorkerVerdict.BY_QUEUE) {
            span.setPauseMs(verdict.pauseMs());
        }
        return span.build();
    }

    static WorkerCompany message(WorkerEffect.Company company) {
        return switch (company) {
            case SHARED -> WorkerCompany.WORKER_COMPANY_SHARED;
            case DRAINING -> WorkerCompany.WORKER_COMPANY_DRAINING;
            case ALONE -> WorkerCompany.WORKER_COMPANY_ALONE;
        };
    }
}
