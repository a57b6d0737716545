package io.lograft.broker.api.queue;

import com.google.protobuf.ByteString;
import io.lograft.broker.api.Failures;
import io.lograft.broker.group.GroupOverview;
import io.lograft.broker.queue.Acquired;
import io.lograft.broker.queue.Company;
import io.lograft.broker.queue.Holdup;
import io.lograft.broker.queue.LeasedSpan;
import io.lograft.broker.queue.OffsetSpan;
import io.lograft.broker.queue.QueueCommand;
import io.lograft.broker.queue.QueueReport;
import io.lograft.broker.queue.QueueStatus;
import io.lograft.broker.queue.Settled;
import io.lograft.broker.queue.Settlement;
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
final class LeaseMessages {
    private static final int QUEUE_CHARS_MAX = 32_767;
    private static final int MEMBER_CHARS_MAX = 64;

    private LeaseMessages() {}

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

    static List<QueueOffsets> messages(List<OffsetSpan> spans) {
        return spans.stream()
                .map(span -> QueueOffsets.newBuilder()
                        .setFirst(span.first())
                        .setLast(span.last())
                        .build())
                .toList();
    }

    static Company company(WorkerCompany company) {
        return switch (company) {
            case WORKER_COMPANY_UNSPECIFIED, UNRECOGNIZED -> Company.UNKNOWN;
            case WORKER_COMPANY_SHARED -> Company.SHARED;
            case WORKER_COMPANY_DRAINING -> Company.DRAINING;
            case WORKER_COMPANY_ALONE -> Company.ALONE;
        };
    }

    static Settlement settlement(PartitionSettlements.Span span) {
        Settlement.Kind kind = switch (span.getAction()) {
            case SETTLE_ACTION_ACK -> Settlement.Kind.ACCEPT;
            case SETTLE_ACTION_RETRY -> Settlement.Kind.RETRY;
            case SETTLE_ACTION_REJECT -> Settlement.Kind.REJECT;
            case SETTLE_ACTION_RENEW -> Settlement.Kind.RENEW;
            case SETTLE_ACTION_UNTRIED -> Settlement.Kind.UNTRIED;
            case SETTLE_ACTION_UNSPECIFIED, UNRECOGNIZED ->
                throw new IllegalArgumentException("the settlement of offset " + span.getFirst() + " has no action");
        };
        if (span.getPauseMs() < 0) {
            throw new IllegalArgumentException("pause_ms " + span.getPauseMs() + " is negative");
        }
        long pauseMs = span.hasPauseMs() ? span.getPauseMs() : Settlement.BY_POLICY;
        return new Settlement(span.getFirst(), span.getLast(), kind, pauseMs, span.getReason());
    }

    static PartitionSettled settled(long number, Settled reclaimed, Settled settled) {
        PartitionSettled.Builder message = PartitionSettled.newBuilder().setNumber(number);
        Settled failed = reclaimed.error() != ErrorCode.NONE ? reclaimed : settled;
        if (failed.error() != ErrorCode.NONE) {
            return message.setFailure(Failures.of(failed.error(), failed.message()))
                    .build();
        }
        return message.addAllLost(messages(reclaimed.lost()))
                .addAllLost(messages(settled.lost()))
                .build();
    }

    static LeasedRecords.Builder leased(Acquired acquired) {
        LeasedRecords.Builder message = LeasedRecords.newBuilder().setPartition(message(acquired.partition()));
        if (acquired.error() != ErrorCode.NONE) {
            return message.setFailure(Failures.of(acquired.error(), acquired.message()));
        }
        acquired.batches().forEach(batch -> message.addBatches(WireBytes.give(batch.duplicate())));
        for (LeasedSpan span : acquired.spans()) {
            message.addSpans(LeasedRecords.Span.newBuilder()
                    .setFirst(span.first())
                    .setLast(span.last())
                    .setAttempt(span.attempt()));
        }
        return message.setLeaseMs(acquired.leaseMs());
    }

    static QueueCommand command(CommandQueueRequest request) {
        Optional<ByteBuffer> key =
                request.hasKey() ? Optional.of(ByteBuffer.wrap(request.getKey().toByteArray())) : Optional.empty();
        checkCount("offsets", request.getOffsetsCount(), QueueCommand.Redrive.OFFSETS_MAX);
        return switch (request.getKind()) {
            case KIND_DESCRIBE -> new QueueCommand.Describe();
            case KIND_EXPLAIN -> new QueueCommand.Explain(key);
            case KIND_RETRY -> new QueueCommand.Retry(key);
            case KIND_REDRIVE -> new QueueCommand.Redrive(List.copyOf(request.getOffsetsList()));
            case KIND_START -> new QueueCommand.Start();
            case KIND_UNSPECIFIED, UNRECOGNIZED -> throw new IllegalArgumentException("the command has no kind");
        };
    }

    static QueuePartitionReport report(QueueReport report) {
        if (report.error() != ErrorCode.NONE) {
            return QueuePartitionReport.newBuilder()
                    .setFailure(Failures.of(report.error(), report.message()))
                    .build();
        }
        QueueStatus status = report.status();
        return QueuePartitionReport.newBuilder()
                .setStartOffset(status.startOffset())
                .setEndOffset(status.endOffset())
                .setReady(status.ready())
                .setLeased(status.leased())
                .setWaiting(status.waiting())
                .setDelayed(status.delayed())
                .setBehind(status.behind())
                .setDying(status.dying())
                .setDead(status.dead())
                .setExpired(status.expired())
                .setOldestAgeMs(status.oldestAgeMs())
                .setObstacle(status.obstacle())
                .setUnreadableDelays(status.unreadableDelays())
                .addAllHoldups(
                        report.holdups().stream().map(LeaseMessages::unfinished).toList())
                .setChangedCount(report.changedCount())
                .build();
    }

    private static QueuePartitionReport.Unfinished unfinished(Holdup holdup) {
        QueuePartitionReport.Unfinished.Builder message = QueuePartitionReport.Unfinished.newBuilder()
                .setOffset(holdup.offset())
                .setCause(holdup.cause().name())
                .setAttempts(holdup.attempts())
                .setMember(holdup.member())
                .setSinceMs(holdup.sinceMs())
                .setUntilMs(holdup.untilMs())
                .setBehind(holdup.behind())
                .setReason(holdup.reason());
        holdup.key().ifPresent(key -> message.setKey(ByteString.copyFrom(key.duplicate())));
        return message.build();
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
