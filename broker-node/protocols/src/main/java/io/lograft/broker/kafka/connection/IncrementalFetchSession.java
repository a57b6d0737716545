package io.lograft.broker.kafka.connection;

import io.lograft.metadata.control.TopicNameAndConfigValidator;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ThreadLocalRandom;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchRequestData.FetchPartition;
import org.apache.kafka.common.message.FetchRequestData.FetchTopic;
import org.apache.kafka.common.message.FetchRequestData.ForgottenTopic;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.FetchResponseData.FetchableTopicResponse;
import org.apache.kafka.common.message.FetchResponseData.PartitionData;
import org.apache.kafka.common.protocol.Errors;

/**
 * The incremental fetch session (KIP-227) of one Kafka connection. The client sends only the partitions whose position
 * has changed, and gets only those with changes. The session ends with its connection, and a client that uses its id
 * afterwards must start a new one.
 *
 * <p>Owned by: the request that is being served; a connection has one fetch at a time.
 */
public final class IncrementalFetchSession {
    /** The session id of sessionless requests and responses. */
    private static final int NO_SESSION = 0;

    private static final int FIRST_EPOCH = 0;
    private static final int LAST_EPOCH = -1;

    /** Limits the memory of a connection. A client with more partitions must send full fetch requests. */
    private final int partitionsMax;

    /** In the order in which they are read; those that had records go to the end. */
    private final Map<Key, CachedPartition> cachedPartitions = new LinkedHashMap<>();

    private int id = NO_SESSION;
    private int epoch;
    private boolean isIncremental;
    /** How the request that created the session identified topics. */
    private Naming naming;

    IncrementalFetchSession(int partitionsMax) {
        this.partitionsMax = partitionsMax;
    }

    /** How a request and its answer name topics, which depends on their version. */
    public enum Naming {
        NAMES,
        IDS
    }

    /** A partition as the client names it: by the name of the topic or, in newer versions, by its id. */
    private record Key(String topic, Uuid topicId, int partition) {}

    /** A partition's fetch parameters, and the state last sent to the client. */
    private static final class CachedPartition {
        private FetchPartition requested;
        private long highWatermark = -1;
        private long lastStableOffset = -1;
        private long logStartOffset = -1;
        private boolean hasFailed;

        private CachedPartition(FetchPartition requested) {
            this.requested = requested;
        }

        private boolean hasChanged(PartitionData result) {
            return result.errorCode() != 0
                    || hasFailed
                    || result.divergingEpoch().epoch() >= 0
                    || result.preferredReadReplica() >= 0
                    || result.records().sizeInBytes() > 0
                    || result.highWatermark() != highWatermark
                    || result.lastStableOffset() != lastStableOffset
                    || result.logStartOffset() != logStartOffset;
        }

        private void recordSent(PartitionData result) {
            hasFailed = result.errorCode() != 0;
            highWatermark = result.highWatermark();
            lastStableOffset = result.lastStableOffset();
            logStartOffset = result.logStartOffset();
        }
    }

    /** Applies a request to the session. Any result other than NONE rejects the request. */
    public Errors begin(FetchRequestData request, Naming requestNaming) {
        isIncremental = request.sessionEpoch() != FIRST_EPOCH && request.sessionEpoch() != LAST_EPOCH;
        if (!isIncremental) {
            cachedPartitions.clear();
            id = NO_SESSION;
            if (request.sessionEpoch() == FIRST_EPOCH && count(request) <= partitionsMax && !hasOverlongName(request)) {
                id = ThreadLocalRandom.current().nextInt(1, Integer.MAX_VALUE);
                epoch = 1;
                naming = requestNaming;
                add(request.topics());
            }
            return Errors.NONE;
        }
        if (request.sessionId() != id || id == NO_SESSION) {
            return Errors.FETCH_SESSION_ID_NOT_FOUND;
        }
        if (request.sessionEpoch() != epoch) {
            return Errors.INVALID_FETCH_SESSION_EPOCH;
        }
        if (requestNaming != naming) {
            // The answer could not name the session's partitions. Java's consumer would drop their records silently.
            return Errors.FETCH_SESSION_TOPIC_ID_ERROR;
        }
        epoch = epoch == Integer.MAX_VALUE ? 1 : epoch + 1;
        for (ForgottenTopic topic : request.forgottenTopicsData()) {
            topic.partitions()
                    .forEach(partition -> cachedPartitions.remove(new Key(topic.topic(), topic.topicId(), partition)));
        }
        add(request.topics());
        if (cachedPartitions.size() > partitionsMax || hasOverlongName(request)) {
            // The client retries with a full fetch, and gets no session for this many partitions.
            cachedPartitions.clear();
            id = NO_SESSION;
            return Errors.FETCH_SESSION_ID_NOT_FOUND;
        }
        return Errors.NONE;
    }

    private static boolean hasOverlongName(FetchRequestData request) {
        return request.topics().stream()
                .anyMatch(topic -> topic.topic().length() > TopicNameAndConfigValidator.NAME_CHARS_MAX);
    }

    private static int count(FetchRequestData request) {
        return request.topics().stream()
                .mapToInt(topic -> topic.partitions().size())
                .sum();
    }

    private void add(List<FetchTopic> topics) {
        for (FetchTopic topic : topics) {
            for (FetchPartition requested : topic.partitions()) {
                cachedPartitions.computeIfAbsent(
                                new Key(topic.topic(), topic.topicId(), requested.partition()),
                                key -> new CachedPartition(requested))
                        .requested = requested;
            }
        }
    }

    /** The partitions to read for a request that has begun. */
    public List<FetchTopic> topics(FetchRequestData request) {
        if (!isIncremental) {
            return request.topics();
        }
        List<FetchTopic> topics = new ArrayList<>();
        cachedPartitions.forEach((key, cached) -> {
            FetchTopic last = topics.isEmpty() ? null : topics.getLast();
            if (last == null
                    || !last.topic().equals(key.topic())
                    || !last.topicId().equals(key.topicId())) {
                last = new FetchTopic()
                        .setTopic(key.topic())
                        .setTopicId(key.topicId())
                        .setPartitions(new ArrayList<>());
                topics.add(last);
            }
            last.partitions().add(cached.requested);
        });
        return topics;
    }

    /** Sets the session id, and removes unchanged partitions from the response. */
    public void end(FetchResponseData response) {
        response.setSessionId(id);
        if (id == NO_SESSION) {
            return;
        }
        for (Iterator<FetchableTopicResponse> topics = response.responses().iterator(); topics.hasNext(); ) {
            FetchableTopicResponse topic = topics.next();
            topic.partitions()
                    .removeIf(result -> !includeAndRecord(
                            new Key(topic.topic(), topic.topicId(), result.partitionIndex()), result));
            if (topic.partitions().isEmpty()) {
                topics.remove();
            }
        }
    }

    private boolean includeAndRecord(Key key, PartitionData result) {
        CachedPartition cached = cachedPartitions.get(key);
        if (isIncremental && !cached.hasChanged(result)) {
            return false;
        }
        cached.recordSent(result);
        if (result.records().sizeInBytes() > 0) {
            cachedPartitions.remove(key);
            cachedPartitions.put(key, cached);
        }
        return true;
    }
}
