package io.lograft.client.queue;

import io.lograft.client.Consumer;
import io.lograft.client.ConsumerRecord;
import io.lograft.client.LograftException;
import io.lograft.client.OffsetAndMetadata;
import io.lograft.client.core.ClientMetadataSnapshot;
import io.lograft.client.transport.ClientLoop;
import io.lograft.model.ErrorCode;
import io.lograft.model.TopicPartition;
import io.lograft.record.RecordHeader;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;

/**
 * Reads the dead-letter topic of a queue, and extracts the original partition and offset of each failed record. The SDK
 * needs these to have the records delivered again (a redrive). The reader commits its position in the consumer group
 * {@code QUEUE.redrive}, so each dead letter is read once. Dead letters of other queues in the same topic are skipped.
 */
final class DeadLetterSourceOffsetReader {
    private static final String HEADER = "__dlq.errors.";
    private static final Duration POLL = Duration.ofMillis(200);

    /** The partition that dead letters came from. The topic id is empty if a broker of 0.3.0 wrote them. */
    record Source(TopicPartition partition, String topicId) {
        /**
         * Returns false if the cluster view shows that the topic has been deleted or recreated since its id was
         * recorded.
         */
        boolean isIn(ClientMetadataSnapshot view) {
            return topicId.isEmpty()
                    || view.topic(partition.topic())
                            .filter(topic -> topic.id().toString().equals(topicId))
                            .isPresent();
        }
    }

    private DeadLetterSourceOffsetReader() {}

    /**
     * Passes the existing dead letters to the action in batches. If it throws, the next call reads that batch again.
     */
    static void read(
            Consumer consumer, String queue, String topic, long timeoutMs, BiConsumer<Source, List<Long>> action) {
        List<TopicPartition> partitions = consumer.partitionsOf(topic);
        // Stop at the current end, so that a record that fails again is not redriven in a loop.
        Map<TopicPartition, Long> ends = consumer.endOffsets(partitions);
        consumer.assign(partitions);
        long deadlineMs = ClientLoop.nowMs() + timeoutMs;
        while (partitions.stream().anyMatch(partition -> consumer.position(partition) < ends.get(partition))) {
            Map<Source, List<Long>> sources = new HashMap<>();
            Map<TopicPartition, OffsetAndMetadata> read = new HashMap<>();
            for (ConsumerRecord letter : consumer.poll(POLL)) {
                if (letter.offset() < ends.get(letter.topicPartition())) {
                    addSource(letter, queue, sources);
                    read.put(letter.topicPartition(), OffsetAndMetadata.of(letter.offset() + 1));
                }
            }
            if (!read.isEmpty()) {
                sources.forEach(action);
                consumer.commit(read);
                deadlineMs = ClientLoop.nowMs() + timeoutMs;
            } else if (ClientLoop.nowMs() >= deadlineMs) {
                throw new LograftException(
                        ErrorCode.REQUEST_TIMED_OUT, "topic '" + topic + "' gave no records for " + timeoutMs + " ms");
            }
        }
    }

    /** The last header of a name counts: a record may have been another queue's dead letter before. */
    private static void addSource(ConsumerRecord letter, String queue, Map<Source, List<Long>> sources) {
        Map<String, String> headers = new HashMap<>();
        for (RecordHeader header : letter.headers()) {
            if (header.key().startsWith(HEADER) && header.value() != null) {
                headers.put(
                        header.key().substring(HEADER.length()), new String(header.value(), StandardCharsets.UTF_8));
            }
        }
        String partition = headers.getOrDefault("partition", "");
        String offset = headers.getOrDefault("offset", "");
        if (queue.equals(headers.get("group"))
                && headers.containsKey("topic")
                && partition.matches("[0-9]{1,9}")
                && offset.matches("[0-9]{1,18}")) {
            sources.computeIfAbsent(
                            new Source(
                                    new TopicPartition(headers.get("topic"), Integer.parseInt(partition)),
                                    headers.getOrDefault("topic.id", "")),
                            source -> new ArrayList<>())
                    .add(Long.parseLong(offset));
        }
    }
}
