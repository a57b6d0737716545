package io.lograft.broker.queue.runtime;

import com.google.protobuf.UnsafeByteOperations;
import io.lograft.broker.queue.DeadLetter;
import io.lograft.broker.queue.partition.QueuePartitionCore;
import io.lograft.metadata.image.ClusterImage;
import io.lograft.metadata.image.TopicImage;
import io.lograft.metadata.setting.ProducedRecordSettingTable;
import io.lograft.metadata.setting.QueueSettingTable;
import io.lograft.model.ErrorCode;
import io.lograft.model.PartitionId;
import io.lograft.proto.v1.AskAboutQueueRequest;
import io.lograft.proto.v1.AskAboutQueueResponse;
import io.lograft.record.Compression;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;

/**
 * Writes the records that a queue has failed to process from one partition to the dead-letter topic, one batch at a
 * time. The records stay in the queue until the write succeeds. A record that is too large is never shortened by
 * dropping its value, because the result would look like a tombstone.
 *
 * <p>A letter that is too large for its topic is tried again with gzip and with zstd.
 *
 * <p>Owned by: the queue's event loop.
 */
final class DeadLetterWriter {
    private static final int LETTERS_MAX = 256;
    private static final long RETRY_BACKOFF_MS = 500;

    /** Compressing a large record takes the loop's time, so it is seldom repeated. */
    private static final long TOO_LARGE_BACKOFF_MS = 5_000;

    /** Tried in this order while a letter is too large. Every client reads gzip, but zstd makes some records smaller. */
    private static final List<Compression> CODECS = List.of(Compression.NONE, Compression.GZIP, Compression.ZSTD);

    /** One attempt to write letters. */
    private record Attempt(
            TopicImage topic,
            int partition,
            List<DeadLetter> letters,
            DeadLetterBatchBuilder.Content content,
            Compression codec) {
        Optional<Attempt> withNextCodec() {
            return CODECS.stream()
                    .skip(CODECS.indexOf(codec) + 1)
                    .filter(next -> next.whyUnusable().isEmpty())
                    .findFirst()
                    .map(next -> new Attempt(topic, partition, letters, content, next));
        }
    }

    private final QueuePartitionLeadership term;
    private final QueuePartitionCore core;
    private final DeadLetterBatchBuilder batches;
    private final Runnable progressed;
    private boolean isBusy;
    private String failure = "";

    /** Why the last letter was set aside. */
    private String oversize = "";

    private boolean isRetryPlanned;

    /** Up to this sequence the letters go one by one, as the topic has refused them together. */
    private long singleUpTo;

    DeadLetterWriter(QueuePartitionLeadership term, QueuePartitionCore core, long incarnation, Runnable progressed) {
        this.term = term;
        this.core = core;
        this.progressed = progressed;
        this.batches = DeadLetterBatchBuilder.of(
                term.queue, term.partition.topicPartition(), term.partition.id(), incarnation);
    }

    void flush(String topicName) {
        if (isBusy) {
            return;
        }
        List<DeadLetter> letters = core.nextDeadLetters(singleUpTo > 0 ? 1 : LETTERS_MAX);
        if (letters.isEmpty()) {
            failure = "";
            planRetry();
            return;
        }
        isBusy = true;
        ClusterImage image = term.image();
        TopicImage topic = image.topic(topicName).orElse(null);
        if (topic == null) {
            backOff("the topic '" + topicName + "' does not exist");
        } else if (!QueueSettingTable.TAKES_DEAD_LETTERS
                .ofTopic(topic.configs())
                .orElse(false)) {
            backOff("the topic '" + topicName + "' lacks the setting " + QueueSettingTable.TAKES_DEAD_LETTERS.topicKey()
                    + "=true");
        } else if (!term.context
                .settings()
                .allowsDeadLettersFrom(
                        image, term.queue, term.partition.topicPartition().topic())) {
            backOff(
                    "the user who chose '" + topicName
                            + "' may not read this topic, or their group may not write there. Choose it again as a user who may, with lograft queue alter --dead-letter");
        } else {
            boolean copies = term.context.settings().of(image, term.queue, QueueSettingTable.SHARE_DEAD_LETTER_COPY);
            DeadLetterBatchBuilder.Content content =
                    copies ? DeadLetterBatchBuilder.Content.WHOLE : DeadLetterBatchBuilder.Content.NOT_WANTED;
            OptionalInt target = core.routeDeadLetters(
                    letters, term.partition.id().partition(), topic.partitions().size());
            // Without a target, the write that it waits for brings the next round.
            isBusy = target.isPresent();
            target.ifPresent(number -> send(new Attempt(topic, number, letters, content, CODECS.getFirst())));
        }
    }

    private void send(Attempt attempt) {
        byte[] batch = batches.build(
                attempt.letters(),
                attempt.content(),
                attempt.codec(),
                term.loop.clock().wallMs());
        AskAboutQueueRequest request = QueuePeerMessageCodec.requestFor(
                        term.queue, new PartitionId(attempt.topic().id(), attempt.partition()))
                .setDeadLetters(UnsafeByteOperations.unsafeWrap(batch))
                .build();
        CompletableFuture<AskAboutQueueResponse> answer = batch.length > ProducedRecordSettingTable.BATCH_BYTES_LIMIT
                ? CompletableFuture.completedFuture(
                        QueuePeerMessageCodec.refusal(ErrorCode.RECORD_TOO_LARGE, "it is too large"))
                : term.context.peers().sendToLeader(request);
        term.when(answer, response -> onResponse(attempt, batch.length, response));
    }

    private void onResponse(Attempt attempt, int sizeBytes, AskAboutQueueResponse response) {
        List<DeadLetter> letters = attempt.letters();
        ErrorCode code = QueuePeerMessageCodec.error(response);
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
        } else if (code == ErrorCode.RECORD_TOO_LARGE) {
            attempt.withNextCodec().ifPresentOrElse(this::send, () -> setAside(attempt, sizeBytes));
        } else {
            backOff(response.getFailure().getMessage());
        }
    }

    private void setAside(Attempt attempt, int sizeBytes) {
        oversize = "a record stays in the queue: " + tooLarge(attempt, sizeBytes);
        core.setDeadLetterAside(attempt.letters().getFirst().sequence());
        resume();
    }

    private void planRetry() {
        if (!isRetryPlanned && core.hasDeadLettersAside()) {
            isRetryPlanned = true;
            term.after(TOO_LARGE_BACKOFF_MS, () -> {
                isRetryPlanned = false;
                core.retryDeadLetters();
                progressed.run();
            });
        }
    }

    private static String tooLarge(Attempt attempt, int sizeBytes) {
        String letter =
                "the letter of offset " + attempt.letters().getFirst().offset() + " has " + sizeBytes + " bytes";
        return sizeBytes > ProducedRecordSettingTable.BATCH_BYTES_LIMIT
                ? letter + ", which no topic takes. To go on without the record's content, set "
                        + QueueSettingTable.SHARE_DEAD_LETTER_COPY.key() + "=false on the queue for a moment"
                : letter + ", which is too large for the topic '"
                        + attempt.topic().name() + "'. Raise its "
                        + ProducedRecordSettingTable.MESSAGE_BYTES_MAX.topicKey();
    }

    private void backOff(String why) {

        failure = "dead letters cannot be written, and their records stay in the queue: " + why;
        term.after(RETRY_BACKOFF_MS, this::resume);
    }

    private void resume() {
        isBusy = false;
        progressed.run();
    }

    long producerId() {
        return batches.producerId();
    }

    boolean isIdle() {
        return !isBusy;
    }

    /** Returns why dead letters cannot be written, or empty if nothing has failed. */
    String blockedReason() {
        return failure.isEmpty() && core.hasDeadLettersAside() ? oversize : failure;
    }
}
