package io.lograft.broker.queue.runtime;

import io.lograft.broker.queue.ChosenLetters;
import io.lograft.broker.queue.Letter;
import io.lograft.broker.queue.LetterProgress;
import io.lograft.broker.queue.LettersTaken;
import io.lograft.broker.queue.QueueTime;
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
 * Handles a redrive's request to reopen the records of dead letters, at the leader of their source partition. It
 * responds once the outcome is persisted.
 *
 * <p>Owned by: the queue's loop.
 */
record LetterOffer(AskAboutQueueRequest request, CompletableFuture<AskAboutQueueResponse> answer) {
    void run(QueueScheduler queue) {
        queue.withState(QueueMessages.partition(request), false, this::offer, this::refused);
    }

    private void offer(QueuePartitionRuntime loaded, QueueTime time) {
        QueueLettersOffer offer = request.getOfferLetters();
        PartitionId from = new PartitionId(RedriveMessages.topicId(offer.getTopicId()), offer.getPartition());
        List<Letter> letters =
                offer.getLettersList().stream().map(RedriveMessages::letter).toList();
        if (!offer.hasOldestLetterOffset()) {
            report(loaded.redrive(from, letters, time), loaded, time);
            return;
        }
        ChosenLetters chosen = new ChosenLetters(from, letters, offer.getOldestLetterOffset());
        if (loaded.core.canRemember(chosen)) {
            report(loaded.redriveChosen(chosen, time), loaded, time);
        } else {
            answer.complete(QueueMessages.refusal(
                    ErrorCode.POLICY_VIOLATION,
                    "a partition remembers at most " + LetterProgress.CHOSEN_MAX
                            + " dead letters that were redriven alone; redrive all, or delete old dead letters"));
        }
    }

    private void report(Optional<LettersTaken> taken, QueuePartitionRuntime loaded, QueueTime time) {
        if (taken.isEmpty()) {
            String obstacle = loaded.obstacle(time);
            answer.complete(QueueMessages.refusal(
                    ErrorCode.BUSY, obstacle.isEmpty() ? "the records cannot be read or stored yet" : obstacle));
            return;
        }
        // Letters that come again wait too, as the write of their first offer may not be stored yet.
        loaded.writer.whenStored((code, message) -> answer.complete(
                code == ErrorCode.NONE
                        ? AskAboutQueueResponse.newBuilder()
                                .setChangedCount(taken.get().offered())
                                .setRepeatedCount(taken.get().repeated())
                                .build()
                        : QueueMessages.refusal(code, message)));
    }

    /** A queue that has not started on the partition has finished none of its records, so it skips the letters. */
    private void refused(Failure why) {
        answer.complete(
                why.code() == ErrorCode.NONE
                        ? AskAboutQueueResponse.getDefaultInstance()
                        : QueueMessages.refusal(why.code(), why.message()));
    }
}
