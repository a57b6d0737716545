package io.lograft.broker.api.queue;

import io.lograft.broker.api.GrpcItemFailureBuilder;
import io.lograft.broker.group.GroupOverview;
import io.lograft.broker.queue.QueueAcquireResult;
import io.lograft.broker.queue.QueueAdminResult;
import io.lograft.broker.queue.QueueLeasedRange;
import io.lograft.broker.queue.QueueOffsetRange;
import io.lograft.broker.queue.QueuePartitionAdminOperation;
import io.lograft.broker.queue.QueueSettleResult;
import io.lograft.broker.queue.QueueSettlement;
import io.lograft.broker.queue.WorkerIsolation;
import io.lograft.model.ErrorCode;
import io.lograft.model.PartitionId;
import io.lograft.proto.v1.CommandQueueRequest;
import io.lograft.proto.v1.DescribeQueueResponse;
import io.lograft.proto.v1.LeasedRecords;
import io.lograft.proto.v1.PartitionSettled;
import io.lograft.proto.v1.PartitionSettlements;
import io.lograft.proto.v1.QueueOffsets;
import io.lograft.proto.v1.QueuePartitionId;
import io.lograft.proto.v1.QueuePartitionReport;
import io.lograft.proto.v1.WorkerCompany;
import io.lograft.wire.WireBytes;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;

/**
 * Converts between the broker's queue types and the gRPC messages of {@code QueueService}. Malformed messages cause
 * IllegalArgumentException. Pure.
 */
final class QueueServiceCodec {
    private static final int QUEUE_CHARS_MAX = 32_767;
    private static final int MEMBER_CHARS_MAX = 64;

    private QueueServiceCodec() {}

    static String queue(String name) {
        return checked("queue", name, QUEUE_CHARS_MAX);
    }

    static String member(String name) {
        return checked("member", name, MEMBER_CHARS_MAX);
    }

    private static String checked(String field, String text, int charsMax) {
        if (text.isEmpty() || text.length() > charsMax) {
            throw new IllegalArgumentException(field + " has " + text.length() + " characters, not 1 to " + charsMax);
        }
        return text;
    }

    static void checkCount(String field, int count, int countMax) {
        if (count > countMax) {
            throw new IllegalArgumentException(field + " has " + count + " items, more than " + countMax);
        }
    }

    static PartitionId partition(QueuePartitionId message) {
        if (message.getPartition() < 0) {
            throw new IllegalArgumentException("partition " + message.getPartition() + " is negative");
        }
        return new PartitionId(WireBytes.topicId(message.getTopicId()), message.getPartition());
    }

    static QueuePartitionId message(PartitionId partition) {
        return QueuePartitionId.newBuilder()
                .setTopicId(WireBytes.topicId(partition.topic()))
                .setPartition(partition.partition())
                .build();
    }

    static List<QueueOffsets> messages(List<QueueOffsetRange> spans) {
        return spans.stream()
                .map(span -> QueueOffsets.newBuilder()
                        .setFirst(span.first())
                        .setLast(span.last())
                        .build())
                .toList();
    }

    static WorkerIsolation isolation(WorkerCompany isolation) {
        return switch (isolation) {
            case WORKER_COMPANY_UNSPECIFIED, UNRECOGNIZED -> WorkerIsolation.UNKNOWN;
            case WORKER_COMPANY_SHARED -> WorkerIsolation.SHARED;
            case WORKER_COMPANY_DRAINING -> WorkerIsolation.DRAINING;
            case WORKER_COMPANY_ALONE -> WorkerIsolation.ALONE;
        };
    }

    static QueueSettlement settlement(PartitionSettlements.Span span) {
        QueueSettlement.Kind kind = switch (span.getAction()) {
            case SETTLE_ACTION_ACK -> QueueSettlement.Kind.ACCEPT;
            case SETTLE_ACTION_RETRY -> QueueSettlement.Kind.RETRY;
            case SETTLE_ACTION_REJECT -> QueueSettlement.Kind.REJECT;
            case SETTLE_ACTION_RENEW -> QueueSettlement.Kind.RENEW;
            case SETTLE_ACTION_UNTRIED -> QueueSettlement.Kind.UNTRIED;
            case SETTLE_ACTION_UNSPECIFIED, UNRECOGNIZED ->
                throw new IllegalArgumentException("the settlement of offset " + span.getFirst() + " has no action");
        };
        if (span.getPauseMs() < 0) {
            throw new IllegalArgumentException("pause_ms " + span.getPauseMs() + " is negative");
        }
        long pauseMs = span.hasPauseMs() ? span.getPauseMs() : QueueSettlement.BY_POLICY;
        return new QueueSettlement(span.getFirst(), span.getLast(), kind, pauseMs, span.getReason());
    }

    static PartitionSettled settled(long number, QueueSettleResult reclaimed, QueueSettleResult settled) {
        PartitionSettled.Builder message = PartitionSettled.newBuilder().setNumber(number);
        QueueSettleResult failed = reclaimed.error() != ErrorCode.NONE ? reclaimed : settled;
        if (failed.error() != ErrorCode.NONE) {
            return message.setFailure(GrpcItemFailureBuilder.of(failed.error(), failed.message()))
                    .build();
        }
        return message.addAllLost(messages(reclaimed.lost()))
                .addAllLost(messages(settled.lost()))
                .build();
    }

    static LeasedRecords.Builder leased(QueueAcquireResult acquired) {
        LeasedRecords.Builder message = LeasedRecords.newBuilder().setPartition(message(acquired.partition()));
        if (acquired.error() != ErrorCode.NONE) {
            // A worker warns of a retriable error. Any other would stop its work on the intact partitions too.
            ErrorCode code = acquired.error() == ErrorCode.RECORDS_DAMAGED ? ErrorCode.STORAGE_ERROR : acquired.error();
            return message.setFailure(
                    GrpcItemFailureBuilder.of(acquired.failure().withCode(code)));
        }
        acquired.batches().forEach(batch -> message.addBatches(WireBytes.give(batch.duplicate())));
        for (QueueLeasedRange span : acquired.ranges()) {
            message.addSpans(LeasedRecords.Span.newBuilder()
                    .setFirst(span.first())
                    .setLast(span.last())
                    .setAttempt(span.attempt()));
        }
        return message.setLeaseMs(acquired.leaseMs());
    }

    static QueuePartitionAdminOperation command(CommandQueueRequest request) {
        Optional<ByteBuffer> key =
                request.hasKey() ? Optional.of(ByteBuffer.wrap(request.getKey().toByteArray())) : Optional.empty();
        checkCount("offsets", request.getOffsetsCount(), QueuePartitionAdminOperation.Redrive.OFFSETS_MAX);
        return switch (request.getKind()) {
            case KIND_DESCRIBE -> new QueuePartitionAdminOperation.Describe();
            case KIND_EXPLAIN -> new QueuePartitionAdminOperation.Explain(key);
            case KIND_RETRY -> new QueuePartitionAdminOperation.Retry(key);
            case KIND_REDRIVE -> new QueuePartitionAdminOperation.Redrive(List.copyOf(request.getOffsetsList()));
            case KIND_START -> new QueuePartitionAdminOperation.Start();
            case KIND_UNSPECIFIED, UNRECOGNIZED -> throw new IllegalArgumentException("the command has no kind");
        };
    }

    static QueuePartitionReport report(QueueAdminResult report) {
        if (report.error() != ErrorCode.NONE) {
            return QueuePartitionReport.newBuilder()
                    .setFailure(GrpcItemFailureBuilder.of(report.error(), report.message()))
                    .build();
        }
        return report.status();
    }

    static DescribeQueueResponse.Member member(GroupOverview.Member member) {
        return DescribeQueueResponse.Member.newBuilder()
                .setId(member.identity().memberId())
                .setClientId(member.identity().clientId())
                .setHost(member.identity().clientHost())
                .addAllTopics(member.subscription().topics())
                .setJoinedAtMs(member.joinedAtMs())
                .build();
    }
}
