package io.lograft.client;

import io.lograft.client.core.ClusterView;
import io.lograft.client.core.fetch.LogPlace;
import io.lograft.client.transport.Calls;
import io.lograft.client.transport.OffsetLookup;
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
final class OffsetQuestions {
    private static final long TOPIC_WAIT_MS = 5_000;

    private final Session session;
    private final long requestTimeoutMs;

    OffsetQuestions(Session session, long requestTimeoutMs) {
        this.session = session;
        this.requestTimeoutMs = requestTimeoutMs;
    }

    List<TopicPartition> partitionsOf(String topic) {
        ClusterView.Topic known = awaitTopic(topic);
        List<TopicPartition> partitions = new ArrayList<>();
        for (int i = 0; i < known.partitions().size(); i++) {
            partitions.add(new TopicPartition(topic, i));
        }
        return partitions;
    }

    void checkExists(TopicPartition partition) {
        ClusterView.Topic topic = awaitTopic(partition.topic());
        if (partition.partition() >= topic.partitions().size()) {
            throw new LograftException(
                    ErrorCode.UNKNOWN_PARTITION,
                    "topic '" + partition.topic() + "' has "
                            + Amount.of(topic.partitions().size(), "partition") + ", no " + partition.partition());
        }
    }

    ClusterView.Topic awaitTopic(String topic) {
        ClusterView.Topic known = session.metadata().view().topics().get(topic);
        if (known != null) {
            return known;
        }
        long waitMs =
                session.metadata().view().isEmpty() ? requestTimeoutMs : Math.min(TOPIC_WAIT_MS, requestTimeoutMs);
        Calls.Reply<ClusterView> reply =
                session.awaitTopic(topic, waitMs, waitMs).join();
        if (reply.failure() != null && reply.answer().isEmpty()) {
            throw new LograftException(reply.failure());
        }
        return reply.answer()
                .topic(topic)
                .orElseThrow(() -> new LograftException(ErrorCode.UNKNOWN_TOPIC, "no topic '" + topic + "'"));
    }

    Map<TopicPartition, Long> ends(Collection<TopicPartition> partitions, OffsetLookup.Question question) {
        return offsets(lookUp(same(partitions, question)));
    }

    /**
     * Looks up offsets without checking that the partitions exist. A missing partition is waited for like one without a
     * leader.
     */
    Map<TopicPartition, Long> existing(Collection<TopicPartition> partitions, OffsetLookup.Question question) {
        return offsets(ask(same(partitions, question)));
    }

    /** The record with the greatest timestamp, of partitions that have one. */
    Map<TopicPartition, OffsetAndTimestamp> withMaxTimestamp(Collection<TopicPartition> partitions) {
        return found(ask(same(partitions, new OffsetLookup.MaxTimestamp())));
    }

    Map<TopicPartition, OffsetAndTimestamp> forTimes(Map<TopicPartition, Long> timesMs, Isolation isolation) {
        Map<TopicPartition, OffsetLookup.Question> questions = new HashMap<>();
        timesMs.forEach((partition, timeMs) -> questions.put(partition, new OffsetLookup.AtOrAfter(timeMs, isolation)));
        return found(lookUp(questions));
    }

    /** Resolves a seek target to an offset. */
    long find(TopicPartition partition, LogPlace place, Isolation isolation) {
        checkExists(partition);
        Calls.Reply<Long> reply = session.offsets()
                .find(partition, place, isolation, requestTimeoutMs)
                .join();
        if (reply.failure() != null) {
            throw new LograftException(reply.failure());
        }
        return reply.answer();
    }

    /** Returns the last sequence of a named producer in each partition, or 0 if a partition has none. */
    Map<TopicPartition, Long> lastSequences(String producerName, String topic) {
        Map<TopicPartition, Long> sequences = new HashMap<>();
        ask(same(partitionsOf(topic), new OffsetLookup.LastOf(producerName)))
                .forEach((partition, answer) -> sequences.put(partition, answer.sequence()));
        return sequences;
    }

    private Map<TopicPartition, OffsetLookup.Answer> lookUp(Map<TopicPartition, OffsetLookup.Question> questions) {
        questions.keySet().forEach(this::checkExists);
        return ask(questions);
    }

    private Map<TopicPartition, OffsetLookup.Answer> ask(Map<TopicPartition, OffsetLookup.Question> questions) {
        Calls.Reply<Map<TopicPartition, OffsetLookup.Answer>> reply =
                session.offsets().ask(questions, requestTimeoutMs).join();
        if (reply.failure() != null) {
            throw new LograftException(reply.failure());
        }
        return reply.answer();
    }

    private static Map<TopicPartition, OffsetLookup.Question> same(
            Collection<TopicPartition> partitions, OffsetLookup.Question question) {
        Map<TopicPartition, OffsetLookup.Question> questions = new HashMap<>();
        partitions.forEach(partition -> questions.put(partition, question));
        return questions;
    }

    private static Map<TopicPartition, Long> offsets(Map<TopicPartition, OffsetLookup.Answer> answers) {
        Map<TopicPartition, Long> offsets = new HashMap<>();
        answers.forEach((partition, answer) -> offsets.put(partition, answer.offset()));
        return offsets;
    }

    private static Map<TopicPartition, OffsetAndTimestamp> found(Map<TopicPartition, OffsetLookup.Answer> answers) {
        Map<TopicPartition, OffsetAndTimestamp> found = new HashMap<>();
        answers.forEach((partition, answer) -> {
            if (answer.offset() >= 0) {
                found.put(partition, new OffsetAndTimestamp(answer.offset(), answer.timestampMs()));
            }
        });
        return found;
    }

    /** Waits for the client's first metadata, and throws if no broker responds in time. */
    void awaitFirstView() {
        if (session.metadata().view().isEmpty()) {
            Calls.Reply<ClusterView> reply = session.metadata()
                    .await(view -> !view.isEmpty(), requestTimeoutMs)
                    .join();
            if (reply.failure() != null) {
                throw new LograftException(reply.failure());
            }
        }
    }
}
