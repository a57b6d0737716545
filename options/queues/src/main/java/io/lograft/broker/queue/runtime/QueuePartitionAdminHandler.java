package io.lograft.broker.queue.runtime;

import com.google.protobuf.ByteString;
import io.lograft.broker.queue.QueueAdminResult;
import io.lograft.broker.queue.QueueClockReading;
import io.lograft.broker.queue.QueuePartitionAdminOperation;
import io.lograft.broker.queue.QueuePartitionAdminOperation.Reset.Cause;
import io.lograft.broker.queue.QueueReports;
import io.lograft.broker.queue.UnfinishedQueueRecords;
import io.lograft.broker.queue.partition.QueueStateHeader;
import io.lograft.broker.queue.partition.UnfinishedQueueRecordPages;
import io.lograft.broker.queue.service.DeadLetterTopicConfigRules;
import io.lograft.broker.replica.runtime.ReplicaReadBounds;
import io.lograft.model.ErrorCode;
import io.lograft.model.Failure;
import io.lograft.model.PartitionId;
import io.lograft.proto.v1.AskAboutQueueRequest;
import io.lograft.proto.v1.QueuePartitionReport;
import io.lograft.proto.v1.QueueReset;
import java.util.function.Consumer;

/**
 * Runs an admin operation, such as describe, reset or delete, for one partition of a queue, on the partition's leader.
 * Resets and deletions replace the queue's stored state. They too run on the leader, so that it drops its in-memory
 * copy of that state.
 *
 * <p>Owned by: the queue's event loop.
 */
final class QueuePartitionAdminHandler {
    private final QueueScheduler queue;
    private final PartitionId partition;
    private final Consumer<QueueAdminResult> respond;

    QueuePartitionAdminHandler(QueueScheduler queue, PartitionId partition, Consumer<QueueAdminResult> respond) {
        this.queue = queue;
        this.partition = partition;
        this.respond = respond;
    }

    void run(QueuePartitionAdminOperation command) {
        if (command instanceof QueuePartitionAdminOperation.Start
                || command instanceof QueuePartitionAdminOperation.Reset) {
            queue.find(partition, this::refused).ifPresent(term -> {
                if (isLoop(term)) {
                    respond.accept(QueueAdminResult.refused(
                            ErrorCode.INVALID_CONFIG,
                            DeadLetterTopicConfigRules.loopError(queue.policy().deadLetterTopic())));
                } else {
                    carryOut(command);
                }
            });
        } else {
            carryOut(command);
        }
    }

    /**
     * Returns true if the queue would read its own dead-letter topic. A restore is exempt, because a backup of 0.3.0
     * may contain such a loop. Workers get no records from it.
     */
    private boolean isLoop(QueuePartitionLeadership term) {
        return term.partition.topicPartition().topic().equals(queue.policy().deadLetterTopic())
                && !term.image().remote().isBeingRestored();
    }

    private void carryOut(QueuePartitionAdminOperation command) {
        switch (command) {
            case QueuePartitionAdminOperation.Reset reset
            when reset.offset() < 0 ->
                respond.accept(QueueAdminResult.refused(
                        ErrorCode.INVALID_REQUEST, "the offset " + reset.offset() + " is negative"));
            case QueuePartitionAdminOperation.Redrive redrive
            when redrive.offsets().size() > QueuePartitionAdminOperation.Redrive.OFFSETS_MAX ->
                respond.accept(QueueAdminResult.refused(
                        ErrorCode.INVALID_REQUEST,
                        "one command redrives " + QueuePartitionAdminOperation.Redrive.OFFSETS_MAX
                                + " records at most"));
            case QueuePartitionAdminOperation.Reset reset ->
                queue.find(partition, this::refused).ifPresent(term -> reset(term, reset));
            case QueuePartitionAdminOperation.Delete delete ->
                queue.find(partition, this::refused)
                        .ifPresent(term ->
                                replace(term, QueueReset.newBuilder(), QueueAdminResult.of(QueueReports.NOT_STARTED)));
            case QueuePartitionAdminOperation.Start start ->
                queue.find(partition, this::refused).ifPresent(term -> start(term, start));
            default -> queue.withState(partition, false, (loaded, time) -> run(command, loaded, time), this::refused);
        }
    }

    /** A topic that was restored under another name has state already, but the queue does not list it yet. */
    private void start(QueuePartitionLeadership term, QueuePartitionAdminOperation.Start start) {
        queue.withState(
                partition,
                true,
                (loaded, time) -> {
                    QueueAdminResult report = loaded.core.run(start, loaded.blockedReason(time), time);
                    enrol(term, () -> respond.accept(report));
                },
                this::refused);
    }

    private void enrol(QueuePartitionLeadership term, Runnable then) {
        term.topicRegistration()
                .ifPresentOrElse(
                        enrolment -> sendToStore(term, enrolment, then),
                        () -> respond.accept(
                                QueueAdminResult.refused(ErrorCode.UNKNOWN_TOPIC, "the topic is deleted")));
    }

    private void run(QueuePartitionAdminOperation command, QueuePartitionRuntime loaded, QueueClockReading time) {
        QueueAdminResult report = loaded.core.run(command, loaded.blockedReason(time), time);
        if (report.status().getChangedCount() == 0) {
            respond.accept(report);
        } else {
            loaded.writer.whenStored((code, message) ->
                    respond.accept(code == ErrorCode.NONE ? report : QueueAdminResult.refused(code, message)));
        }
    }

    private void refused(Failure why) {
        respond.accept(
                why.code() == ErrorCode.NONE
                        ? QueueAdminResult.of(queue.statusBeforeStart(partition))
                        : QueueAdminResult.refused(why.code(), why.message()));
    }

    private void reset(QueuePartitionLeadership term, QueuePartitionAdminOperation.Reset reset) {
        UnfinishedQueueRecords asked = reset.unfinished();
        ReplicaReadBounds view = term.partition.view();
        long listedEnd = term.partition.log().logEndOffset();
        UnfinishedQueueRecords unfinished =
                asked.upTo(Math.max(asked.startOffset(), listedEnd)).from(view.logStartOffset());
        long offset = unfinished.next();
        long endOffset = Math.max(offset, view.highWatermark());
        int epoch = offset > view.highWatermark() ? -1 : term.partition.log().epochAt(offset - 1);
        QueueReset.Builder state = QueueReset.newBuilder()
                .setDropsRedrives(reset.cause() == Cause.WAY_BACK)
                .setKeepsOwnProgress(reset.cause() == Cause.MIRROR)
                .setState(term.encode(
                        QueueStateHeader.at(offset, epoch, queue.policy().rules())
                                .withOwnProgress(reset.cause() == Cause.OPERATOR)));
        UnfinishedQueueRecordPages.write(unfinished)
                .forEach((number, page) ->
                        state.addPagesBuilder().setNumber(number).setContent(ByteString.copyFrom(page)));
        QueuePartitionReport status = QueuePartitionReport.newBuilder()
                .setStartOffset(unfinished.startOffset())
                .setEndOffset(endOffset)
                .setReady(unfinished.countBelow(endOffset, term.partition.gaps()))
                .build();
        QueueAdminResult result = new QueueAdminResult(
                ErrorCode.NONE,
                "",
                status,
                reset.cause() == Cause.OPERATOR,
                UnfinishedQueueRecords.allFrom(unfinished.startOffset()));
        enrol(term, () -> replace(term, state, result));
    }

    private void replace(QueuePartitionLeadership term, QueueReset.Builder reset, QueueAdminResult result) {
        reset.setLeaderEpoch(term.epoch).setMetadataIndex(term.image().index());
        sendToStore(term, term.newRequest().setReset(reset).build(), () -> respond.accept(result));
    }

    private void sendToStore(QueuePartitionLeadership term, AskAboutQueueRequest request, Runnable then) {
        term.context
                .peers()
                .sendToStoreWithRetries(request)
                .thenAccept(response -> term.loop.execute(() -> {
                    // Also after a failure, as the store may have taken the request all the same.
                    if (request.hasReset()) {
                        QueueScheduler.of(term.context, queue.name()).drop(partition);
                    }
                    if (response.hasFailure()) {
                        respond.accept(QueuePeerMessageCodec.report(response));
                    } else {
                        then.run();
                    }
                }));
    }
}
