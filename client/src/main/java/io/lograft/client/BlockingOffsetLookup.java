package io.lograft.client;

import io.lograft.client.core.ClientMetadataSnapshot;
import io.lograft.client.core.fetch.SeekTarget;
import io.lograft.client.transport.ClientRpcSender;
import io.lograft.client.transport.ListOffsetsClient;
import io.lograft.client.transport.Session;
import io.lograft.model.Amount;
import io.lograft.model.ErrorCode;
import io.lograft.model.Isolation;
import io.lograft.model.TopicPartition;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Blocking lookups of topic metadata and partition offsets, for the SDK's consumer and admin client. Thread-safe. */
final class BlockingOffsetLookup {
    private static final long TOPIC_WAIT_MS = 5_000;

    private final Session session;
    private final long requestTimeoutMs;

    BlockingOffsetLookup(Session session, long requestTimeoutMs) {
        this.session = session;
        this.requestTimeoutMs = requestTimeoutMs;
    }

    List<TopicPartition> partitionsOf(String topic) {
        ClientMetadataSnapshot.Topic known = awaitTopic(topic);
        List<TopicPartition> partitions = new ArrayList<>();
        for (int i = 0; i < known.partitions().size(); i++) {
            partitions.add(new TopicPartition(topic, i));
        }
        return partitions;
    }

    void checkExists(TopicPartition partition) {
        ClientMetadataSnapshot.Topic topic = awaitTopic(partition.topic());
        if (partition.partition() >= topic.partitions().size()) {
            throw new LograftException(
                    ErrorCode.UNKNOWN_PARTITION,
                    "topic '" + partition.topic() + "' has "
                            + Amount.of(topic.partitions().size(), "partition") + ", no " + partition.partition());
        }
    }

    ClientMetadataSnapshot.Topic awaitTopic(String topic) {
        ClientMetadataSnapshot.Topic known = session.metadata().view().topics().get(topic);
        if (known != null) {
            return known;
        }
        long waitMs =
                session.metadata().view().isEmpty() ? requestTimeoutMs : Math.min(TOPIC_WAIT_MS, requestTimeoutMs);
        ClientRpcSender.Reply<ClientMetadataSnapshot> reply =
                session.awaitTopic(topic, waitMs, waitMs).join();
        if (reply.failure() != null && reply.response().isEmpty()) {
            throw new LograftException(reply.failure());
        }
        return reply.response()
                .topic(topic)
                .orElseThrow(() -> new LograftException(ErrorCode.UNKNOWN_TOPIC, "no topic '" + topic + "'"));
    }

    Map<TopicPartition, Long> ends(Collection<TopicPartition> partitions, ListOffsetsClient.Spec spec) {
        return offsets(lookUp(sameQueryFor(partitions, spec)));
    }

    /**
     * Looks up offsets without checking that the partitions exist. A missing partition is waited for like one without a
     * leader.
     */
    Map<TopicPartition, Long> existing(Collection<TopicPartition> partitions, ListOffsetsClient.Spec spec) {
        return offsets(queryLeaders(sameQueryFor(partitions, spec)));
    }

    /** The record with the greatest timestamp, of partitions that have one. */
    Map<TopicPartition, OffsetAndTimestamp> withMaxTimestamp(Collection<TopicPartition> partitions) {
        return found(queryLeaders(sameQueryFor(partitions, new ListOffsetsClient.MaxTimestamp())));
    }

    Map<TopicPartition, OffsetAndTimestamp> forTimes(Map<TopicPartition, Long> timesMs, Isolation isolation) {
        Map<TopicPartition, ListOffsetsClient.Spec> specs = new HashMap<>();
        timesMs.forEach(
                (partition, timeMs) -> specs.put(partition, new ListOffsetsClient.AtOrAfter(timeMs, isolation)));
        return found(lookUp(specs));
    }

    /** Resolves a seek target to an offset. */
    long find(TopicPartition partition, SeekTarget place, Isolation isolation) {
        checkExists(partition);
        ClientRpcSender.Reply<Long> reply = session.offsets()
                .find(partition, place, isolation, requestTimeoutMs)
                .join();
        if (reply.failure() != null) {
            throw new LograftException(reply.failure());
        }
        return reply.response();
    }

    /** Returns the last sequence of a named producer in each partition, or 0 if a partition has none. */
    Map<TopicPartition, Long> lastSequences(String producerName, String topic) {
        Map<TopicPartition, Long> sequences = new HashMap<>();
        queryLeaders(sameQueryFor(partitionsOf(topic), new ListOffsetsClient.LastOf(producerName)))
                .forEach((partition, result) -> sequences.put(partition, result.sequence()));
        return sequences;
    }

    private Map<TopicPartition, ListOffsetsClient.Result> lookUp(Map<TopicPartition, ListOffsetsClient.Spec> specs) {
        specs.keySet().forEach(this::checkExists);
        return queryLeaders(specs);
    }

    private Map<TopicPartition, ListOffsetsClient.Result> queryLeaders(
            Map<TopicPartition, ListOffsetsClient.Spec> specs) {
        ClientRpcSender.Reply<Map<TopicPartition, ListOffsetsClient.Result>> reply =
                session.offsets().lookUpAll(specs, requestTimeoutMs).join();
        if (reply.failure() != null) {
            throw new LograftException(reply.failure());
        }
        return reply.response();
    }

    private static Map<TopicPartition, ListOffsetsClient.Spec> sameQueryFor(
            Collection<TopicPartition> partitions, ListOffsetsClient.Spec spec) {
        Map<TopicPartition, ListOffsetsClient.Spec> specs = new HashMap<>();
        partitions.forEach(partition -> specs.put(partition, spec));
        return specs;
    }

    private static Map<TopicPartition, Long> offsets(Map<TopicPartition, ListOffsetsClient.Result> results) {
        Map<TopicPartition, Long> offsets = new HashMap<>();
        results.forEach((partition, result) -> offsets.put(partition, result.offset()));
        return offsets;
    }

    private static Map<TopicPartition, OffsetAndTimestamp> found(
            Map<TopicPartition, ListOffsetsClient.Result> results) {
        Map<TopicPartition, OffsetAndTimestamp> found = new HashMap<>();
        results.forEach((partition, result) -> {
            if (result.offset() >= 0) {
                found.put(partition, new OffsetAndTimestamp(result.offset(), result.timestampMs()));
            }
        });
        return found;
    }

    /** Waits for the client's first metadata, and throws if no broker responds in time. */
    void awaitFirstView() {
        if (session.metadata().view().isEmpty()) {
            ClientRpcSender.Reply<ClientMetadataSnapshot> reply = session.metadata()
                    .await(view -> !view.isEmpty(), requestTimeoutMs)
                    .join();
            if (reply.failure() != null) {
                throw new LograftException(reply.failure());
            }
        }
    }
}
