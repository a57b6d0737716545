package io.lograft.broker.queue.runtime;

import com.google.protobuf.ByteString;
import io.lograft.broker.queue.QueueCommand;
import io.lograft.broker.queue.QueueReport;
import io.lograft.broker.queue.QueueStatus;
import io.lograft.broker.queue.QueueTime;
import io.lograft.broker.queue.partition.QueueHead;
import io.lograft.broker.queue.service.DeadLetterRules;
import io.lograft.broker.replica.runtime.ReadView;
import io.lograft.model.ErrorCode;
import io.lograft.model.Failure;
import io.lograft.model.PartitionId;
import io.lograft.proto.v1.AskAboutQueueRequest;
import io.lograft.proto.v1.QueueReset;
import java.util.function.Consumer;

/**
 * Runs an admin command for a queue partition at its leader. Resets and deletions pass through here too, so that the
 * leader drops its loaded state.
 *
 * <p>Owned by: the queue's loop.
 */
final class LeaderCommands {
    private final QueueScheduler queue;
    private final PartitionId partition;
    private final Consumer<QueueReport> answer;

    LeaderCommands(QueueScheduler queue, PartitionId partition, Consumer<QueueReport> answer) {
        this.queue = queue;
        this.partition = partition;
        this.answer = answer;
    }

    void run(QueueCommand command) {
        if (command instanceof QueueCommand.Start || command instanceof QueueCommand.Reset) {
            queue.find(partition, this::refused).ifPresent(term -> {
                if (isLoop(term)) {
                    answer.accept(QueueReport.refused(
                            ErrorCode.INVALID_CONFIG,
                            DeadLetterRules.loop(queue.policy().deadLetterTopic())));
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
    private boolean isLoop(LeaderTerm term) {
        return term.partition.topicPartition().topic().equals(queue.policy().deadLetterTopic())
                && !term.image().remote().isBeingRestored();
    }

    private void carryOut(QueueCommand command) {
        switch (command) {
            case QueueCommand.Reset reset
            when reset.offset() < 0 ->
                answer.accept(QueueReport.refused(
                        ErrorCode.INVALID_REQUEST, "the offset " + reset.offset() + " is negative"));
            case QueueCommand.Redrive redrive
            when redrive.offsets().size() > QueueCommand.Redrive.OFFSETS_MAX ->
                answer.accept(QueueReport.refused(
                        ErrorCode.INVALID_REQUEST,
                        "one command redrives " + QueueCommand.Redrive.OFFSETS_MAX + " records at most"));
            case QueueCommand.Reset reset ->
                queue.find(partition, this::refused).ifPresent(term -> reset(term, reset.offset()));
            case QueueCommand.Delete delete ->
                queue.find(partition, this::refused)
                        .ifPresent(term -> replace(term, ByteString.EMPTY, QueueStatus.NOT_STARTED));
            case QueueCommand.Start start ->
                queue.find(partition, this::refused).ifPresent(term -> start(term, start));
            default -> queue.withState(partition, false, (loaded, time) -> run(command, loaded, time), this::refused);
        }
    }

    /** A topic that was restored under another name has state already, but the queue does not list it yet. */
    private void start(LeaderTerm term, QueueCommand.Start start) {
        queue.withState(
                partition,
                true,
                (loaded, time) -> {
                    QueueReport report = loaded.core.run(start, loaded.obstacle(time), time);
                    enrol(term, () -> answer.accept(report));
                },
                this::refused);
    }

    private void enrol(LeaderTerm term, Runnable then) {
        term.enrolment()
                .ifPresentOrElse(
                        enrolment -> ask(term, enrolment, then),
                        () -> answer.accept(QueueReport.refused(ErrorCode.UNKNOWN_TOPIC, "the topic is deleted")));
    }

    private void run(QueueCommand command, QueuePartitionRuntime loaded, QueueTime time) {
        QueueReport report = loaded.core.run(command, loaded.obstacle(time), time);
        if (report.changedCount() == 0) {
            answer.accept(report);
        } else {
            loaded.writer.whenStored((code, message) ->
                    answer.accept(code == ErrorCode.NONE ? report : QueueReport.refused(code, message)));
        }
    }

    private void refused(Failure why) {
        answer.accept(
                why.code() == ErrorCode.NONE
                        ? QueueReport.of(queue.statusBeforeStart(partition))
                        : QueueReport.refused(why.code(), why.message()));
    }

    private void reset(LeaderTerm term, long askedOffset) {
        ReadView view = term.partition.view();
        long offset = Math.max(askedOffset, view.logStartOffset());
        long endOffset = Math.max(offset, view.highWatermark());
        int epoch = offset > view.highWatermark() ? -1 : term.partition.log().epochAt(offset - 1);
        ByteString state = ByteString.copyFrom(
                QueueHead.at(offset, epoch, queue.policy().rules()).encode());
        QueueStatus status = new QueueStatus(
                offset,
                endOffset,
                term.partition.gaps().countBetween(offset, endOffset),
                0,
                0,
                0,
                0,
                0,
                0,
                0,
                0,
                "",
                0);
        enrol(term, () -> replace(term, state, status));
    }

    private void replace(LeaderTerm term, ByteString state, QueueStatus status) {
        QueueReset.Builder reset = QueueReset.newBuilder()
                .setLeaderEpoch(term.epoch)
                .setMetadataIndex(term.image().index())
                .setState(state);
        ask(term, term.question().setReset(reset).build(), () -> answer.accept(QueueReport.of(status)));
    }

    private void ask(LeaderTerm term, AskAboutQueueRequest request, Runnable then) {
        var unused = term.context
                .peers()
                .askStoreAgain(request)
                .thenAccept(response -> term.loop.execute(() -> {
                    // Also after a failure, as the store may have taken the request all the same.
                    if (request.hasReset()) {
                        QueueScheduler.of(term.context, queue.name()).drop(partition);
                    }
                    if (response.hasFailure()) {
                        answer.accept(QueueMessages.report(response));
                    } else {
                        then.run();
                    }
                }));
    }
}
