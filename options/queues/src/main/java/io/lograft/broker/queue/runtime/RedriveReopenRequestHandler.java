package io.lograft.broker.queue.runtime;

import io.lograft.broker.queue.DeadLetterRedriveProgress;
import io.lograft.broker.queue.ParsedDeadLetter;
import io.lograft.broker.queue.QueueClockReading;
import io.lograft.broker.queue.RedriveCounts;
import io.lograft.broker.queue.SelectedDeadLetters;
import io.lograft.model.ErrorCode;
import io.lograft.model.Failure;
import io.lograft.model.PartitionId;
import io.lograft.proto.v1.AskAboutQueueRequest;
import io.lograft.proto.v1.AskAboutQueueResponse;
import io.lograft.proto.v1.QueueLettersOffer;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * Handles a request to make a queue's dead-lettered records deliverable again (a redrive). It runs at the leader of the
 * partition that has the original records, and responds once the outcome is persisted.
 *
 * <p>Owned by: the queue's loop.
 */
record RedriveReopenRequestHandler(AskAboutQueueRequest request, CompletableFuture<AskAboutQueueResponse> response) {
    void run(QueueScheduler queue) {
        queue.withState(QueuePeerMessageCodec.partition(request), false, this::offer, this::refused);
    }

    private void offer(QueuePartitionRuntime loaded, QueueClockReading time) {
        QueueLettersOffer offer = request.getOfferLetters();
        PartitionId from = new PartitionId(RedriveMessageCodec.topicId(offer.getTopicId()), offer.getPartition());
        List<ParsedDeadLetter> letters =
                offer.getLettersList().stream().map(RedriveMessageCodec::letter).toList();
        if (!offer.hasOldestLetterOffset()) {
            report(loaded.redrive(from, letters, time), loaded, time);
            return;
        }
        SelectedDeadLetters chosen = new SelectedDeadLetters(from, letters, offer.getOldestLetterOffset());
        if (loaded.core.canTrack(chosen)) {
            report(loaded.redriveChosen(chosen, time), loaded, time);
        } else {
            response.complete(QueuePeerMessageCodec.refusal(
                    ErrorCode.POLICY_VIOLATION,
                    "a partition remembers at most " + DeadLetterRedriveProgress.CHOSEN_MAX
                            + " dead letters that were redriven alone; redrive all, or delete old dead letters"));
        }
    }

    private void report(Optional<RedriveCounts> taken, QueuePartitionRuntime loaded, QueueClockReading time) {
        if (taken.isEmpty()) {
            String blockedReason = loaded.blockedReason(time);
            response.complete(QueuePeerMessageCodec.refusal(
                    ErrorCode.BUSY,
                    blockedReason.isEmpty() ? "the records cannot be read or stored yet" : blockedReason));
            return;
        }
        // Letters that come again wait too, as the write of their first offer may not be stored yet.
        loaded.writer.whenStored((code, message) -> response.complete(
                code == ErrorCode.NONE
                        ? AskAboutQueueResponse.newBuilder()
                                .setChangedCount(taken.get().offered())
                                .setRepeatedCount(taken.get().repeated())
                                .build()
                        : QueuePeerMessageCodec.refusal(code, message)));
    }

    /** A queue that has not started on the partition has finished none of its records, so it skips the letters. */
    private void refused(Failure why) {
        response.complete(
                why.code() == ErrorCode.NONE
                        ? AskAboutQueueResponse.getDefaultInstance()
                        : QueuePeerMessageCodec.refusal(why.code(), why.message()));
    }
}
