package io.lograft.broker.kafka.fetch;

import io.lograft.broker.kafka.connection.KafkaRequestContext;
import io.lograft.broker.kafka.connection.KafkaRequestHandler;
import io.lograft.broker.kafka.mapping.KafkaErrors;
import io.lograft.broker.kafka.mapping.KafkaMetadataView;
import io.lograft.broker.kafka.mapping.KafkaProtocolConstants;
import io.lograft.broker.service.offset.LeaderOffsetLookup;
import io.lograft.broker.service.offset.OffsetLookupQuery;
import io.lograft.broker.service.offset.OffsetLookupQuery.Position;
import io.lograft.broker.service.offset.OffsetLookupResult;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.ListOffsetsRequestData;
import org.apache.kafka.common.message.ListOffsetsRequestData.ListOffsetsPartition;
import org.apache.kafka.common.message.ListOffsetsRequestData.ListOffsetsTopic;
import org.apache.kafka.common.message.ListOffsetsResponseData;
import org.apache.kafka.common.message.ListOffsetsResponseData.ListOffsetsPartitionResponse;
import org.apache.kafka.common.message.ListOffsetsResponseData.ListOffsetsTopicResponse;
import org.apache.kafka.common.protocol.Errors;

/**
 * Handles Kafka's ListOffsets request, which returns a partition's earliest or latest offset, or the offset for a
 * timestamp.
 */
public final class ListOffsetsHandler implements KafkaRequestHandler {
    private static final long LATEST = -1;
    private static final long EARLIEST = -2;
    private static final long GREATEST_TIME = -3;
    private static final long EARLIEST_LOCAL = -4;
    /** The last offset in tiered storage, and the first that is not there yet. */
    private static final long LAST_TIERED = -5;

    private static final long FIRST_NOT_TIERED = -6;

    /** The first version whose response has the offset's leader epoch. */
    private static final int FIRST_VERSION_WITH_EPOCH = 4;

    private final KafkaMetadataView cluster;
    private final LeaderOffsetLookup offsets;

    public ListOffsetsHandler(KafkaMetadataView cluster, LeaderOffsetLookup offsets) {
        this.cluster = cluster;
        this.offsets = offsets;
    }

    @Override
    public void handle(KafkaRequestContext call) {
        ListOffsetsRequestData request = call.request();
        ListOffsetsResponseData response = new ListOffsetsResponseData();
        List<CompletableFuture<?>> open = new ArrayList<>();
        for (ListOffsetsTopic topic : request.topics()) {
            ListOffsetsTopicResponse result = new ListOffsetsTopicResponse().setName(topic.name());
            for (ListOffsetsPartition requested : topic.partitions()) {
                ListOffsetsPartitionResponse partition =
                        new ListOffsetsPartitionResponse().setPartitionIndex(requested.partitionIndex());
                result.partitions().add(partition);
                open.add(find(call, topic.name(), requested, partition));
            }
            response.topics().add(result);
        }
        call.respondWith(
                CompletableFuture.allOf(open.toArray(CompletableFuture[]::new)).thenApply(done -> response));
    }

    private CompletableFuture<?> find(
            KafkaRequestContext call,
            String topic,
            ListOffsetsPartition requested,
            ListOffsetsPartitionResponse result) {
        Position position;
        if (requested.timestamp() == LATEST) {
            position = new Position.Latest();
        } else if (requested.timestamp() == EARLIEST_LOCAL) {
            position = new Position.EarliestLocal();
        } else if (requested.timestamp() == EARLIEST) {
            position = new Position.Earliest();
        } else if (requested.timestamp() == GREATEST_TIME) {
            position = new Position.GreatestTime();
        } else if (requested.timestamp() == LAST_TIERED) {
            position = new Position.LastUploaded();
        } else if (requested.timestamp() == FIRST_NOT_TIERED) {
            position = new Position.FirstNotUploaded();
        } else if (requested.timestamp() < 0) {
            result.setErrorCode(Errors.INVALID_REQUEST.code());
            return CompletableFuture.completedFuture(null);
        } else {
            position = new Position.AtOrAfter(requested.timestamp());
        }
        ListOffsetsRequestData request = call.request();
        return offsets.find(new OffsetLookupQuery(
                        cluster.partition(topic, Uuid.ZERO_UUID, requested.partitionIndex()),
                        requested.currentLeaderEpoch(),
                        position,
                        KafkaProtocolConstants.isolation(request.isolationLevel())))
                .thenAccept(finding -> fill(call, result, finding));
    }

    private static void fill(
            KafkaRequestContext call, ListOffsetsPartitionResponse result, OffsetLookupResult finding) {
        switch (finding) {
            case OffsetLookupResult.Found found ->
                result.setOffset(found.offset())
                        .setTimestamp(found.timestampMs())
                        .setLeaderEpoch(call.version() >= FIRST_VERSION_WITH_EPOCH ? found.offsetEpoch() : -1);
            case OffsetLookupResult.Refused refused ->
                result.setErrorCode(KafkaErrors.code(call.api(), refused.code()));
        }
    }
}
