package io.lograft.broker.queue.runtime;

import com.google.protobuf.ByteString;
import io.lograft.broker.queue.QueueAdminResult;
import io.lograft.broker.queue.QueuePartitionAdminOperation;
import io.lograft.broker.queue.QueuePartitionAdminOperation.Reset.Cause;
import io.lograft.broker.queue.UnfinishedQueueRecords;
import io.lograft.broker.queue.store.QueueStateRequestRouter;
import io.lograft.model.ErrorCode;
import io.lograft.model.PartitionId;
import io.lograft.model.TopicId;
import io.lograft.proto.v1.AskAboutQueueRequest;
import io.lograft.proto.v1.AskAboutQueueResponse;
import io.lograft.proto.v1.QueuePeerCommand;
import io.lograft.wire.ErrorCodes;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.function.Consumer;

/** Converts queue admin commands and their results to and from inter-broker protobuf messages. */
final class QueuePeerMessageCodec {
    private QueuePeerMessageCodec() {}

    static AskAboutQueueRequest.Builder requestFor(String queue) {
        return AskAboutQueueRequest.newBuilder().setQueue(queue);
    }

    static AskAboutQueueRequest.Builder requestFor(String queue, PartitionId partition) {
        return requestFor(queue).setTopicId(bytes(partition.topic())).setPartition(partition.partition());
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
        return QueueStateRequestRouter.KIND.refusal(code, message);
    }

    static QueuePeerCommand message(QueuePartitionAdminOperation command) {
        QueuePeerCommand.Builder message = QueuePeerCommand.newBuilder();
        Consumer<ByteBuffer> setKey = key -> message.setKey(ByteString.copyFrom(key.duplicate()));
        QueuePeerCommand.Kind kind = switch (command) {
            case QueuePartitionAdminOperation.Describe describe -> QueuePeerCommand.Kind.KIND_DESCRIBE;
            case QueuePartitionAdminOperation.ListUnfinished list -> {
                message.setListsUnfinished(true);
                yield QueuePeerCommand.Kind.KIND_DESCRIBE;
            }
            case QueuePartitionAdminOperation.Explain explain -> {
                explain.key().ifPresent(setKey);
                yield QueuePeerCommand.Kind.KIND_EXPLAIN;
            }
            case QueuePartitionAdminOperation.Retry retry -> {
                retry.key().ifPresent(setKey);
                yield QueuePeerCommand.Kind.KIND_RETRY;
            }
            case QueuePartitionAdminOperation.Redrive redrive -> {
                message.addAllRedrivenOffsets(redrive.offsets());
                yield QueuePeerCommand.Kind.KIND_REDRIVE;
            }
            case QueuePartitionAdminOperation.Start start -> QueuePeerCommand.Kind.KIND_START;
            case QueuePartitionAdminOperation.Reset reset -> {
                message.setResetOffset(reset.offset())
                        .setDropsRedrives(reset.cause() == Cause.WAY_BACK)
                        .setMirrored(reset.cause() == Cause.MIRROR)
                        .setUnfinished(ByteString.copyFrom(reset.unfinished().encode()));
                yield QueuePeerCommand.Kind.KIND_RESET;
            }
            case QueuePartitionAdminOperation.Delete delete -> QueuePeerCommand.Kind.KIND_DELETE;
        };
        return message.setKind(kind).build();
    }

    /** Decodes an admin command, or returns empty if this version does not know its kind. */
    static Optional<QueuePartitionAdminOperation> command(QueuePeerCommand message) {
        Optional<ByteBuffer> key = key(message.hasKey(), message.getKey());
        return Optional.ofNullable(
                switch (message.getKind()) {
                    case KIND_DESCRIBE ->
                        message.getListsUnfinished()
                                ? new QueuePartitionAdminOperation.ListUnfinished()
                                : new QueuePartitionAdminOperation.Describe();
                    case KIND_EXPLAIN -> new QueuePartitionAdminOperation.Explain(key);
                    case KIND_RETRY -> new QueuePartitionAdminOperation.Retry(key);
                    case KIND_REDRIVE -> new QueuePartitionAdminOperation.Redrive(message.getRedrivenOffsetsList());
                    case KIND_START -> new QueuePartitionAdminOperation.Start();
                    case KIND_RESET ->
                        new QueuePartitionAdminOperation.Reset(
                                UnfinishedQueueRecords.decode(
                                        message.getResetOffset(),
                                        message.getUnfinished().toByteArray()),
                                causeOf(message));
                    case KIND_DELETE -> new QueuePartitionAdminOperation.Delete();
                    case KIND_UNSPECIFIED, UNRECOGNIZED -> null;
                });
    }

    private static Cause causeOf(QueuePeerCommand reset) {
        if (reset.getDropsRedrives()) {
            return Cause.WAY_BACK;
        }
        return reset.getMirrored() ? Cause.MIRROR : Cause.OPERATOR;
    }

    private static Optional<ByteBuffer> key(boolean isPresent, ByteString key) {
        return isPresent ? Optional.of(ByteBuffer.wrap(key.toByteArray())) : Optional.empty();
    }

    static AskAboutQueueResponse message(QueueAdminResult report) {
        if (report.error() != ErrorCode.NONE) {
            return refusal(report.error(), report.message());
        }
        return LegacyQueueAnswers.withOldFields(AskAboutQueueResponse.newBuilder()
                .setReport(report.status())
                .setHasOwnProgress(report.hasOwnProgress())
                .setUnfinished(ByteString.copyFrom(report.unfinished().encode()))
                .build());
    }

    static QueueAdminResult report(AskAboutQueueResponse response) {
        if (response.hasFailure()) {
            return QueueAdminResult.refused(
                    error(response), response.getFailure().getMessage());
        }
        AskAboutQueueResponse answer = response.hasReport() ? response : LegacyQueueAnswers.withReport(response);
        return new QueueAdminResult(
                ErrorCode.NONE,
                "",
                answer.getReport(),
                answer.getHasOwnProgress(),
                UnfinishedQueueRecords.decode(
                        answer.getReport().getStartOffset(),
                        answer.getUnfinished().toByteArray()));
    }
}
