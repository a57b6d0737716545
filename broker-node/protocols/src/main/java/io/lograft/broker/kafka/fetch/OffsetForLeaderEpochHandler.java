package io.lograft.broker.kafka.fetch;

import io.lograft.broker.kafka.connection.KafkaRequestContext;
import io.lograft.broker.kafka.connection.KafkaRequestHandler;
import io.lograft.broker.kafka.mapping.KafkaErrors;
import io.lograft.broker.kafka.mapping.KafkaMetadataView;
import io.lograft.broker.service.offset.LeaderOffsetLookup;
import io.lograft.broker.service.offset.OffsetLookupQuery;
import io.lograft.broker.service.offset.OffsetLookupQuery.Position;
import io.lograft.broker.service.offset.OffsetLookupResult;
import io.lograft.model.Isolation;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.OffsetForLeaderEpochRequestData;
import org.apache.kafka.common.message.OffsetForLeaderEpochRequestData.OffsetForLeaderPartition;
import org.apache.kafka.common.message.OffsetForLeaderEpochRequestData.OffsetForLeaderTopic;
import org.apache.kafka.common.message.OffsetForLeaderEpochResponseData;
import org.apache.kafka.common.message.OffsetForLeaderEpochResponseData.EpochEndOffset;
import org.apache.kafka.common.message.OffsetForLeaderEpochResponseData.OffsetForLeaderTopicResult;
import org.apache.kafka.common.protocol.ApiKeys;

/**
 * Handles Kafka's OffsetForLeaderEpoch request, which returns the end offset of a leader epoch. Consumers send it after
 * a leader change to detect log truncation.
 */
public final class OffsetForLeaderEpochHandler implements KafkaRequestHandler {
    private final KafkaMetadataView cluster;
    private final LeaderOffsetLookup offsets;

    public OffsetForLeaderEpochHandler(KafkaMetadataView cluster, LeaderOffsetLookup offsets) {
        this.cluster = cluster;
        this.offsets = offsets;
    }

    @Override
    public void handle(KafkaRequestContext call) {
        OffsetForLeaderEpochRequestData request = call.request();
        OffsetForLeaderEpochResponseData response = new OffsetForLeaderEpochResponseData();
        List<CompletableFuture<?>> open = new ArrayList<>();
        for (OffsetForLeaderTopic topic : request.topics()) {
            OffsetForLeaderTopicResult result = new OffsetForLeaderTopicResult().setTopic(topic.topic());
            for (OffsetForLeaderPartition requested : topic.partitions()) {
                EpochEndOffset end = new EpochEndOffset().setPartition(requested.partition());
                result.partitions().add(end);
                open.add(offsets.find(new OffsetLookupQuery(
                                cluster.partition(topic.topic(), Uuid.ZERO_UUID, requested.partition()),
                                requested.currentLeaderEpoch(),
                                new Position.EndOfEpoch(requested.leaderEpoch()),
                                Isolation.UNCOMMITTED))
                        .thenAccept(finding -> fill(end, finding)));
            }
            response.topics().add(result);
        }
        call.respondWith(
                CompletableFuture.allOf(open.toArray(CompletableFuture[]::new)).thenApply(done -> response));
    }

    private static void fill(EpochEndOffset result, OffsetLookupResult finding) {
        switch (finding) {
            case OffsetLookupResult.Found found ->
                result.setLeaderEpoch(found.offsetEpoch()).setEndOffset(found.offset());
            case OffsetLookupResult.Refused refused ->
                result.setErrorCode(KafkaErrors.code(ApiKeys.OFFSET_FOR_LEADER_EPOCH, refused.code()));
        }
    }
}
