package io.lograft.broker.report.queue;

import io.lograft.broker.report.Json;
import io.lograft.broker.report.SentinelOptionals;
import io.lograft.broker.text.RecordText;
import io.lograft.client.LograftException;
import io.lograft.client.group.GroupListing;
import io.lograft.client.queue.QueueDescription;
import io.lograft.client.queue.Queues;
import io.lograft.model.TopicPartition;
import java.nio.ByteBuffer;
import java.util.Base64;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.ToLongFunction;

/** The JSON form of queues, for the CLI and the web console. An unknown number is null. */
public final class QueueJson {
    public record QueueCounts(
            Optional<Long> lag,
            Optional<Long> ready,
            Optional<Long> leased,
            Optional<Long> waiting,
            Optional<Long> delayed,
            Optional<Long> behind,
            Optional<Long> dying,
            Optional<Long> dead,
            Optional<Long> expired,
            Optional<Long> unreadableDelays,
            Optional<Long> oldestAgeMs) {}

    public record ListedQueue(
            String queue,
            int workerCount,
            List<String> topics,
            Optional<Boolean> ordered,
            @Json.Flat QueueCounts counts,
            Optional<String> failure) {}

    public record QueueSummary(
            String queue,
            String state,
            int coordinator,
            List<String> topics,
            boolean ordered,
            Optional<String> deadLetterTopic,
            Map<String, String> settings,
            @Json.Flat QueueCounts counts,
            List<QueueWorker> workers) {}

    public record DescribedQueue(@Json.Flat QueueSummary summary, List<QueuePartition> partitions) {}

    /** A queue's part in one of its topics. */
    public record QueueInTopic(
            String queue, long workerCount, @Json.Flat QueueCounts counts) {}

    public record QueueWorker(String memberId, String clientId, String host, List<String> topics, long joinedMs) {}

    public record QueuePartition(
            @Json.Flat TopicPartition partition,
            Optional<Long> startOffset,
            Optional<Long> endOffset,
            @Json.Flat QueueCounts counts,
            Optional<String> obstacle) {}

    /** "key" is null for a key that is not UTF-8 text. "keyBase64" is null only for a record without a key. */
    public record HeldRecord(
            @Json.Flat TopicPartition partition,
            long offset,
            Optional<String> key,
            Optional<String> keyBase64,
            String state,
            int failedAttempts,
            long behind,
            Optional<String> memberId,
            Optional<Long> sinceMs,
            Optional<Long> untilMs,
            Optional<String> reason) {}

    private QueueJson() {}

    /** Describes a queue for one row of the list. If that fails, the row has the cause as "failure". Blocks. */
    public static ListedQueue listed(Queues queues, GroupListing queue) {
        try {
            QueueDescription described = queues.describe(queue.groupId());
            return new ListedQueue(
                    queue.groupId(),
                    queue.memberCount(),
                    described.topics(),
                    Optional.of(QueueTextFormatter.isOrdered(described)),
                    counts(described.partitions()),
                    Optional.empty());
        } catch (LograftException failed) {
            return new ListedQueue(
                    queue.groupId(),
                    queue.memberCount(),
                    List.of(),
                    Optional.empty(),
                    sums(Optional.empty()),
                    Optional.of(failed.getMessage()));
        }
    }

    public static DescribedQueue queue(QueueDescription queue) {
        return new DescribedQueue(
                summary(queue),
                queue.partitions().stream().map(QueueJson::partition).toList());
    }

    public static QueueSummary summary(QueueDescription queue) {
        return new QueueSummary(
                queue.name(),
                queue.state(),
                queue.coordinator(),
                queue.topics(),
                QueueTextFormatter.isOrdered(queue),
                QueueTextFormatter.deadLetterTopic(queue),
                queue.settings(),
                counts(queue.partitions()),
                queue.workers().stream().map(QueueJson::worker).toList());
    }

    public static QueueInTopic inTopic(QueueDescription queue, String topic) {
        return new QueueInTopic(
                queue.name(),
                queue.workers().stream()
                        .filter(worker -> worker.topics().contains(topic))
                        .count(),
                counts(queue.partitions().stream()
                        .filter(part -> part.partition().topic().equals(topic))
                        .toList()));
    }

    private static QueueWorker worker(QueueDescription.Worker worker) {
        return new QueueWorker(worker.id(), worker.clientId(), worker.host(), worker.topics(), worker.joinedAtMs());
    }

    public static QueuePartition partition(QueueDescription.Progress partition) {
        Optional<Long> start = SentinelOptionals.ifNegative(partition.startOffset());
        return new QueuePartition(
                partition.partition(),
                start,
                start.map(known -> partition.endOffset()),
                counts(List.of(partition)),
                SentinelOptionals.ifEmpty(partition.obstacle()));
    }

    /**
     * Sums the partitions' counts. They are unknown if a partition does not respond, because a partial sum would look
     * too good.
     */
    private static QueueCounts counts(List<QueueDescription.Progress> partitions) {
        return sums(Optional.of(partitions).filter(all -> all.stream().noneMatch(QueueJson::isSilent)));
    }

    private static boolean isSilent(QueueDescription.Progress partition) {
        return partition.startOffset() < 0 && !partition.obstacle().isEmpty();
    }

    private static QueueCounts sums(Optional<List<QueueDescription.Progress>> known) {
        return new QueueCounts(
                known.map(all -> sum(all, QueueDescription.Progress::lag)),
                known.map(all -> sum(all, QueueDescription.Progress::ready)),
                known.map(all -> sum(all, QueueDescription.Progress::leased)),
                known.map(all -> sum(all, QueueDescription.Progress::waiting)),
                known.map(all -> sum(all, QueueDescription.Progress::delayed)),
                known.map(all -> sum(all, QueueDescription.Progress::behind)),
                known.map(all -> sum(all, QueueDescription.Progress::dying)),
                known.map(all -> sum(all, QueueDescription.Progress::dead)),
                known.map(all -> sum(all, QueueDescription.Progress::expired)),
                known.map(all -> sum(all, QueueDescription.Progress::unreadableDelays)),
                known.map(all -> all.stream()
                        .mapToLong(QueueDescription.Progress::oldestAgeMs)
                        .max()
                        .orElse(0)));
    }

    static long sum(List<QueueDescription.Progress> all, ToLongFunction<QueueDescription.Progress> count) {
        return all.stream().mapToLong(count).sum();
    }

    public static HeldRecord heldRecord(UnfinishedQueueRecord unfinished) {
        QueueDescription.Held held = unfinished.held();
        return new HeldRecord(
                unfinished.partition(),
                held.offset(),
                held.key().flatMap(RecordText::of),
                held.key().map(QueueJson::base64),
                held.cause().toLowerCase(Locale.ROOT),
                held.attempts(),
                held.behind(),
                SentinelOptionals.ifEmpty(held.member()),
                SentinelOptionals.ifZero(held.sinceMs()),
                SentinelOptionals.ifZero(held.untilMs()),
                SentinelOptionals.ifEmpty(held.reason()));
    }

    static String base64(ByteBuffer key) {
        byte[] bytes = new byte[key.remaining()];
        key.duplicate().get(bytes);
        return Base64.getEncoder().encodeToString(bytes);
    }
}
