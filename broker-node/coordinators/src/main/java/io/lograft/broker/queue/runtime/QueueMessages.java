package io.lograft.broker.queue.runtime;

import com.google.protobuf.ByteString;
import io.lograft.broker.queue.Holdup;
import io.lograft.broker.queue.QueueCommand;
import io.lograft.broker.queue.QueueReport;
import io.lograft.broker.queue.QueueStatus;
import io.lograft.broker.queue.store.StoreQuestions;
import io.lograft.model.ErrorCode;
import io.lograft.model.PartitionId;
import io.lograft.model.TopicId;
import io.lograft.proto.v1.AskAboutQueueRequest;
import io.lograft.proto.v1.AskAboutQueueResponse;
import io.lograft.proto.v1.QueuePeerCommand;
import io.lograft.proto.v1.QueuePeerHoldup;
import io.lograft.proto.v1.QueuePeerStatus;
import io.lograft.wire.ErrorCodes;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.function.Consumer;

/** Converts queue admin commands and their results to and from inter-broker protobuf messages. */
final class QueueMessages {
    private QueueMessages() {}

    static AskAboutQueueRequest.Builder about(String queue) {
        return AskAboutQueueRequest.newBuilder().setQueue(queue);
    }

    static AskAboutQueueRequest.Builder about(String queue, PartitionId partition) {
        return about(queue).setTopicId(bytes(partition.topic())).setPartition(partition.partition());
    }

    static ByteString bytes(TopicId topic) {
        return ByteString.copyFrom(topic.toBytes());
    }

    static PartitionId partition(AskAboutQueueRequest request) {
        return new PartitionId(TopicId.fromBytes(request.getTopicId().toByteArray()), request.getPartition());
    }

    static ErrorCode error(AskAboutQueueResponse response) {
        return response.hasFailure()
                ? ErrorCodes.fromProto(response.getFailure().getCode())
                : ErrorCode.NONE;
    }

    static AskAboutQueueResponse refusal(ErrorCode code, String message) {
        return StoreQuestions.KIND.refusal(code, message);
    }

    static QueuePeerCommand message(QueueCommand command) {
        QueuePeerCommand.Builder message = QueuePeerCommand.newBuilder();
        Consumer<ByteBuffer> setKey = key -> message.setKey(ByteString.copyFrom(key.duplicate()));
        QueuePeerCommand.Kind kind = switch (command) {
            case QueueCommand.Describe describe -> QueuePeerCommand.Kind.KIND_DESCRIBE;
            case QueueCommand.Explain explain -> {
                explain.key().ifPresent(setKey);
                yield QueuePeerCommand.Kind.KIND_EXPLAIN;
            }
            case QueueCommand.Retry retry -> {
                retry.key().ifPresent(setKey);
                yield QueuePeerCommand.Kind.KIND_RETRY;
            }
            case QueueCommand.Redrive redrive -> {
                message.addAllRedrivenOffsets(redrive.offsets());
                yield QueuePeerCommand.Kind.KIND_REDRIVE;
            }
            case QueueCommand.Start start -> QueuePeerCommand.Kind.KIND_START;
            case QueueCommand.Reset reset -> {
                message.setResetOffset(reset.offset());
                yield QueuePeerCommand.Kind.KIND_RESET;
            }
            case QueueCommand.Delete delete -> QueuePeerCommand.Kind.KIND_DELETE;
        };
        return message.setKind(kind).build();
    }

    /** Empty for a kind that this version does not know. */
    static Optional<QueueCommand> command(QueuePeerCommand message) {
        Optional<ByteBuffer> key = key(message.hasKey(), message.getKey());
        return Optional.ofNullable(
                switch (message.getKind()) {
                    case KIND_DESCRIBE -> new QueueCommand.Describe();
                    case KIND_EXPLAIN -> new QueueCommand.Explain(key);
                    case KIND_RETRY -> new QueueCommand.Retry(key);
                    case KIND_REDRIVE -> new QueueCommand.Redrive(message.getRedrivenOffsetsList());
                    case KIND_START -> new QueueCommand.Start();
                    case KIND_RESET -> new QueueCommand.Reset(message.getResetOffset());
                    case KIND_DELETE -> new QueueCommand.Delete();
                    case KIND_UNSPECIFIED, UNRECOGNIZED -> null;
                });
    }

    private static Optional<ByteBuffer> key(boolean isPresent, ByteString key) {
        return isPresent ? Optional.of(ByteBuffer.wrap(key.toByteArray())) : Optional.empty();
    }

    static AskAboutQueueResponse message(QueueReport report) {
        if (report.error() != ErrorCode.NONE) {
            return refusal(report.error(), report.message());
        }
        QueueStatus status = report.status();
        return AskAboutQueueResponse.newBuilder()
                .setStatus(QueuePeerStatus.newBuilder()
                        .setStartOffset(status.startOffset())
                        .setEndOffset(status.endOffset())
                        .setReady(status.ready())
                        .setLeased(status.leased())
                        .setWaiting(status.waiting())
                        .setUnreadableDelays(status.unreadableDelays())
                        .setDelayed(status.delayed())
                        .setBehind(status.behind())
                        .setDying(status.dying())
                        .setDead(status.dead())
                        .setExpired(status.expired())
                        .setOldestAgeMs(status.oldestAgeMs())
                        .setObstacle(status.obstacle()))
                .addAllHoldups(
                        report.holdups().stream().map(QueueMessages::message).toList())
                .setChangedCount(report.changedCount())
                .build();
    }

    private static QueuePeerHoldup message(Holdup holdup) {
        QueuePeerHoldup.Builder message = QueuePeerHoldup.newBuilder()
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

    static QueueReport report(AskAboutQueueResponse response) {
        if (response.hasFailure()) {
            return QueueReport.refused(error(response), response.getFailure().getMessage());
        }
        QueuePeerStatus status = response.getStatus();
        return new QueueReport(
                ErrorCode.NONE,
                "",
                new QueueStatus(
                        status.getStartOffset(),
                        status.getEndOffset(),
                        status.getReady(),
                        status.getLeased(),
                        status.getWaiting(),
                        status.getDelayed(),
                        status.getBehind(),
                        status.getDying(),
                        status.getDead(),
                        status.getExpired(),
                        status.getOldestAgeMs(),
                        status.getObstacle(),
                        status.getUnreadableDelays()),
                response.getHoldupsList().stream().map(QueueMessages::holdup).toList(),
                response.getChangedCount());
    }

    private static Holdup holdup(QueuePeerHoldup message) {
        return new Holdup(
                message.getOffset(),
                key(message.hasKey(), message.getKey()),
                Holdup.Cause.valueOf(message.getCause()),
                message.getAttempts(),
                message.getMember(),
                message.getSinceMs(),
                message.getUntilMs(),
                message.getBehind(),
                message.getReason());
    }
}
