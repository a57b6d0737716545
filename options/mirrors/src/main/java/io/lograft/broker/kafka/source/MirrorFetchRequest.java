package io.lograft.broker.kafka.source;

import io.lograft.broker.mirror.MirrorFetchResult;
import io.lograft.broker.mirror.SourceClusterClient;
import io.lograft.metadata.command.TopicLink;
import io.lograft.model.TopicPartition;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.FetchRequest;
import org.apache.kafka.common.requests.FetchResponse;

/**
 * Builds one Kafka fetch request to the cluster that a mirror copies, and converts the response to a result for each
 * partition. Does no I/O.
 */
final class MirrorFetchRequest extends AbstractRequest.Builder<FetchRequest> {
    private static final short LAST_WITH_NAMES = 12;
    private static final short FIRST_WITH_LAST_EPOCH = 12;

    /** A partition's loop appends its part of an answer in one turn. */
    private static final int PARTITION_BYTES_MAX = 8 << 20;

    private final List<SourceClusterClient.Read> reads;
    private final int waitMs;
    private final int bytesMax;

    MirrorFetchRequest(List<SourceClusterClient.Read> reads, int waitMs, int bytesMax) {
        super(
                ApiKeys.FETCH,
                ApiKeys.FETCH.oldestVersion(),
                reads.stream().anyMatch(read -> read.topicId().equals(TopicLink.Origin.NO_ID))
                        ? LAST_WITH_NAMES
                        : ApiKeys.FETCH.latestVersion(false));
        this.reads = reads;
        this.waitMs = waitMs;
        this.bytesMax = bytesMax;
    }

    @Override
    public FetchRequest build(short version) {
        FetchRequestData request = new FetchRequestData()
                .setMaxWaitMs(waitMs)
                .setMinBytes(1)
                .setMaxBytes(bytesMax)
                .setIsolationLevel(IsolationLevel.READ_COMMITTED.id());
        List<FetchRequestData.FetchTopic> topics = request.topics();
        for (SourceClusterClient.Read read : reads) {
            if (topics.isEmpty()
                    || !topics.getLast().topic().equals(read.partition().topic())) {
                topics.add(new FetchRequestData.FetchTopic()
                        .setTopic(read.partition().topic())
                        .setTopicId(id(read)));
            }
            topics.getLast()
                    .partitions()
                    .add(new FetchRequestData.FetchPartition()
                            .setPartition(read.partition().partition())
                            .setCurrentLeaderEpoch(read.leaderEpoch())
                            .setFetchOffset(read.offset())
                            .setLastFetchedEpoch(version >= FIRST_WITH_LAST_EPOCH ? read.lastEpoch() : -1)
                            .setPartitionMaxBytes(Math.min(bytesMax, PARTITION_BYTES_MAX)));
        }
        return new FetchRequest(request, version);
    }

    private static Uuid id(SourceClusterClient.Read read) {
        return new Uuid(read.topicId().high(), read.topicId().low());
    }

    /**
     * Returns the result for each partition. An {@code OutOfRange} has no log start offset yet, because sources do not
     * report it here.
     */
    Map<TopicPartition, MirrorFetchResult> results(FetchResponse response) {
        Map<TopicPartition, MirrorFetchResult> results = allUnavailable(
                response.error() == Errors.NONE
                        ? "the source's answer leaves the partition out"
                        : refusal(response.error()));
        if (response.error() == Errors.NONE && response.throttleTimeMs() > 0) {
            results.replaceAll((partition, unavailable) -> new MirrorFetchResult.Throttled());
        }
        Map<Uuid, String> names = new HashMap<>();
        reads.forEach(read -> names.put(id(read), read.partition().topic()));
        for (FetchResponseData.FetchableTopicResponse topic : response.data().responses()) {
            String name = topic.topic().isEmpty() ? names.get(topic.topicId()) : topic.topic();
            topic.partitions()
                    .forEach(partition -> results.replace(
                            new TopicPartition(name, partition.partitionIndex()), partitionResult(partition)));
        }
        return results;
    }

    Map<TopicPartition, MirrorFetchResult> allUnavailable(String reason) {
        Map<TopicPartition, MirrorFetchResult> results = new HashMap<>();
        MirrorFetchResult unavailable = new MirrorFetchResult.Unavailable(reason);
        reads.forEach(read -> results.put(read.partition(), unavailable));
        return results;
    }

    private static MirrorFetchResult partitionResult(FetchResponseData.PartitionData partition) {
        Errors error = Errors.forCode(partition.errorCode());
        if (error != Errors.NONE) {
            return error == Errors.OFFSET_OUT_OF_RANGE
                    ? new MirrorFetchResult.OutOfRange(-1)
                    : new MirrorFetchResult.Unavailable(refusal(error));
        }
        if (FetchResponse.isDivergingEpoch(partition)) {
            return new MirrorFetchResult.Diverged(partition.divergingEpoch().endOffset());
        }
        return new MirrorFetchResult.Records(
                ((MemoryRecords) FetchResponse.recordsOrFail(partition)).buffer(),
                Stream.ofNullable(partition.abortedTransactions())
                        .flatMap(List::stream)
                        .map(aborted -> new MirrorFetchResult.Aborted(aborted.producerId(), aborted.firstOffset()))
                        .toList(),
                partition.logStartOffset(),
                partition.lastStableOffset() < 0 ? partition.highWatermark() : partition.lastStableOffset(),
                Math.max(partition.highWatermark(), partition.lastStableOffset()));
    }

    private static String refusal(Errors error) {
        return "the source answers a fetch with " + error
                + (error == Errors.UNKNOWN_SERVER_ERROR ? "; its next records may be damaged" : "");
    }
}
