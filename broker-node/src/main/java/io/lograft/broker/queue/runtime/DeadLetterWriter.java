package io.lograft.broker.queue.runtime;

import com.google.protobuf.UnsafeByteOperations;
import io.lograft.broker.queue.DeadLetter;
import io.lograft.broker.queue.QueuePartition;
import io.lograft.metadata.image.ClusterImage;
import io.lograft.metadata.image.TopicImage;
import io.lograft.metadata.setting.SettingTable;
import io.lograft.model.ErrorCode;
import io.lograft.model.PartitionId;
import io.lograft.proto.v1.AskAboutQueueRequest;
import io.lograft.proto.v1.AskAboutQueueResponse;
import java.util.List;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;

/**
 * Writes the dead letters of a queue's partition, one batch at a time. While that fails, the records stay in the queue.
 *
 * <p>Owned by: the queue's loop.
 */
final class DeadLetterWriter {
    private static final int LETTERS_MAX = 256;
    private static final long AGAIN_AFTER_MS = 500;

    private final Leadership leadership;
    private final QueuePartition core;
    private final DeadLetterBatch batches;
    private final Runnable progressed;
    private boolean isBusy;
    private String failure = "";

    /** Up to this sequence the letters go one by one, as the topic has refused them together. */
    private long singleUpTo;

    DeadLetterWriter(Leadership leadership, QueuePartition core, long incarnation, Runnable progressed) {
        this.leadership = leadership;
        this.core = core;
        this.progressed = progressed;
        this.batches = DeadLetterBatch.of(
                leadership.queue, leadership.partition.topicPartition(), leadership.partition.id(), incarnation);
    }

    void flush(String topicName) {
        if (isBusy) {
            return;
        }
        List<DeadLetter> letters = core.nextDeadLetters(singleUpTo > 0 ? 1 : LETTERS_MAX);
        if (letters.isEmpty()) {
            failure = "";
            return;
        }
        isBusy = true;
        ClusterImage image = leadership.image();
        TopicImage topic = image.topic(topicName).orElse(null);
        if (topic == null) {
            rest("the topic '" + topicName + "' does not exist");
        } else if (!SettingTable.TAKES_DEAD_LETTERS.ofTopic(topic.configs()).orElse(false)) {
            rest("the topic '" + topicName + "' lacks the setting " + SettingTable.TAKES_DEAD_LETTERS.topicKey()
                    + "=true");
        } else {
            boolean copies =
                    leadership.context.settings().of(image, leadership.queue, SettingTable.SHARE_DEAD_LETTER_COPY);
            DeadLetterBatch.Content content =
                    copies ? DeadLetterBatch.Content.WHOLE : DeadLetterBatch.Content.NOT_WANTED;
            OptionalInt target = core.routeDeadLetters(
                    letters,
                    leadership.partition.id().partition(),
                    topic.partitions().size());
            // Without a target, the write that it waits for brings the next round.
            isBusy = target.isPresent();
            target.ifPresent(number -> send(new PartitionId(topic.id(), number), letters, content));
        }
    }

    private void send(PartitionId target, List<DeadLetter> letters, DeadLetterBatch.Content content) {
        byte[] batch = batches.build(letters, content, leadership.loop.clock().wallMs());
        AskAboutQueueRequest request = QueueMessages.about(leadership.queue, target)
                .setDeadLetters(UnsafeByteOperations.unsafeWrap(batch))
                .build();
        CompletableFuture<AskAboutQueueResponse> answer = batch.length > QueueLeaders.DEAD_LETTERS_BYTES_MAX
                ? CompletableFuture.completedFuture(
                        QueueMessages.refusal(ErrorCode.RECORD_TOO_LARGE, "it is too large"))
                : leadership.context.peers().askLeader(request);
        leadership.when(answer, response -> answered(target, letters, content, response));
    }

    private void answered(
            PartitionId target,
            List<DeadLetter> letters,
            DeadLetterBatch.Content content,
            AskAboutQueueResponse answer) {
        ErrorCode code = QueueMessages.error(answer);
        long last = letters.getLast().sequence();
        if (code == ErrorCode.NONE) {
            core.deadLettersWritten(last);
            singleUpTo = last >= singleUpTo ? 0 : singleUpTo;
            failure = "";
            resume();
        } else if (letters.size() > 1 && !code.isRetriable()) {
            // An earlier attempt has written some of them, or one of them is at fault.
            singleUpTo = last;
            resume();
        } else if (code == ErrorCode.OUT_OF_ORDER_SEQUENCE) {
            core.deadLetterSkipped(last);
            resume();
        } else if (code == ErrorCode.RECORD_TOO_LARGE && content == DeadLetterBatch.Content.WHOLE) {
            send(target, letters, DeadLetterBatch.Content.WITHOUT_VALUE);
        } else if (code == ErrorCode.RECORD_TOO_LARGE && content == DeadLetterBatch.Content.WITHOUT_VALUE) {
            send(target, letters, DeadLetterBatch.Content.NOTHING_FITS);
        } else {
            rest(answer.getFailure().getMessage());
        }
    }

    private void rest(String why) {
        failure = "dead letters cannot be written, and their records stay in the queue: " + why;
        leadership.after(AGAIN_AFTER_MS, this::resume);
    }

    private void resume() {
        isBusy = false;
        progressed.run();
    }

    boolean isIdle() {
        return !isBusy;
    }

    /** Empty if the last attempt did not fail. */
    String obstacle() {
        return failure;
    }
}
