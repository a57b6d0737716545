package io.lograft.broker.report;

import io.lograft.client.LograftException;
import io.lograft.client.group.GroupListing;
import io.lograft.client.queue.QueueDescription;
import io.lograft.client.queue.Queues;
import java.nio.ByteBuffer;
import java.util.Base64;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.ToLongFunction;

/** Queues as JSON. A number that is not known is null. */
public final class QueueJson {
    private QueueJson() {}

    /** A row of the list. It asks for the description, and has the cause as "failure" if that is refused. Blocks. */
    public static Map<String, Object> listed(Queues queues, GroupListing queue) {
        Map<String, Object> row = Json.object("queue", queue.groupId(), "workerCount", queue.memberCount());
        try {
            QueueDescription described = queues.describe(queue.groupId());
            row.putAll(Json.object("topics", described.topics(), "ordered", QueueWords.isOrdered(described)));
            row.putAll(counts(described.partitions()));
            row.put("failure", null);
        } catch (LograftException failed) {
            row.putAll(Json.object("topics", List.of(), "ordered", null));
            row.putAll(counts(List.of(), false));
            row.put("failure", failed.getMessage());
        }
        return row;
    }

    public static Map<String, Object> queue(QueueDescription queue) {
        Map<String, Object> json = Json.object(
                "queue", queue.name(),
                "state", queue.state(),
                "coordinator", queue.coordinator(),
                "topics", queue.topics(),
                "ordered", QueueWords.isOrdered(queue),
                "deadLetterTopic", QueueWords.deadLetterTopic(queue).orElse(null),
                "settings", queue.settings());
        json.putAll(counts(queue.partitions()));
        json.put("workers", queue.workers().stream().map(QueueJson::worker).toList());
        json.put(
                "partitions",
                queue.partitions().stream().map(QueueJson::partition).toList());
        return json;
    }

    /** The queue's part in one of its topics. */
    public static Map<String, Object> inTopic(QueueDescription queue, String topic) {
        Map<String, Object> json = Json.object(
                "queue",
                queue.name(),
                "workerCount",
                queue.workers().stream()
                        .filter(worker -> worker.topics().contains(topic))
                        .count());
        json.putAll(counts(queue.partitions().stream()
                .filter(part -> part.partition().topic().equals(topic))
                .toList()));
        return json;
    }

    private static Map<String, Object> worker(QueueDescription.Worker worker) {
        return Json.object(
                "memberId", worker.id(),
                "clientId", worker.clientId(),
                "host", worker.host(),
                "topics", worker.topics(),
                "joinedMs", worker.joinedAtMs());
    }

    public static Map<String, Object> partition(QueueDescription.Progress partition) {
        Map<String, Object> json = Json.object(
                "topic",
                partition.partition().topic(),
                "partition",
                partition.partition().partition(),
                "startOffset",
                partition.startOffset() < 0 ? null : partition.startOffset(),
                "endOffset",
                partition.startOffset() < 0 ? null : partition.endOffset());
        json.putAll(counts(List.of(partition)));
        json.put("obstacle", partition.obstacle().isEmpty() ? null : partition.obstacle());
        return json;
    }

    /** A sum that lacks a partition which does not answer would look better than the queue is. */
    private static Map<String, Object> counts(List<QueueDescription.Progress> partitions) {
        return counts(partitions, partitions.stream().noneMatch(QueueJson::isSilent));
    }

    private static boolean isSilent(QueueDescription.Progress partition) {
        return partition.startOffset() < 0 && !partition.obstacle().isEmpty();
    }

    private static Map<String, Object> counts(List<QueueDescription.Progress> all, boolean areKnown) {
        long oldestAgeMs = all.stream()
                .mapToLong(QueueDescription.Progress::oldestAgeMs)
                .max()
                .orElse(0);
        Map<String, Object> counts = Json.object(
                "lag", sum(all, QueueDescription.Progress::lag),
                "ready", sum(all, QueueDescription.Progress::ready),
                "leased", sum(all, QueueDescription.Progress::leased),
                "waiting", sum(all, QueueDescription.Progress::waiting),
                "delayed", sum(all, QueueDescription.Progress::delayed),
                "behind", sum(all, QueueDescription.Progress::behind),
                "dying", sum(all, QueueDescription.Progress::dying),
                "dead", sum(all, QueueDescription.Progress::dead),
                "expired", sum(all, QueueDescription.Progress::expired),
                "unreadableDelays", sum(all, QueueDescription.Progress::unreadableDelays),
                "oldestAgeMs", oldestAgeMs);
        if (!areKnown) {
            counts.replaceAll((name, count) -> null);
        }
        return counts;
    }

    static long sum(List<QueueDescription.Progress> all, ToLongFunction<QueueDescription.Progress> count) {
        return all.stream().mapToLong(count).sum();
    }

    /** "key" is null for a key that is not UTF-8 text. "keyBase64" is null only for a record without a key. */
    public static Map<String, Object> holdup(QueueHoldup holdup) {
        QueueDescription.Held held = holdup.held();
        return Json.object(
                "topic", holdup.partition().topic(),
                "partition", holdup.partition().partition(),
                "offset", held.offset(),
                "key", held.key().flatMap(QueueWords::text).orElse(null),
                "keyBase64", held.key().map(QueueJson::base64).orElse(null),
                "state", held.cause().toLowerCase(Locale.ROOT),
                "failedAttempts", held.attempts(),
                "behind", held.behind(),
                "memberId", held.member().isEmpty() ? null : held.member(),
                "sinceMs", held.sinceMs() == 0 ? null : held.sinceMs(),
                "untilMs", held.untilMs() == 0 ? null : held.untilMs(),
                "reason", held.reason().isEmpty() ? null : held.reason());
    }

    static String base64(ByteBuffer key) {
        byte[] bytes = new byte[key.remaining()];
        key.duplicate().get(bytes);
        return Base64.getEncoder().encodeToString(bytes);
    }
}
