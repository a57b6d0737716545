package io.lograft.client.transport;

import io.lograft.client.core.ClientMetadataSnapshot;
import io.lograft.client.core.ClientRetryPolicy;
import io.lograft.client.core.fetch.LogStartOrEnd;
import io.lograft.client.core.fetch.SeekTarget;
import io.lograft.model.Failure;
import io.lograft.model.Isolation;
import io.lograft.model.TopicPartition;
import io.lograft.proto.v1.ListOffsetsRequest;
import io.lograft.proto.v1.ListOffsetsResponse;
import io.lograft.proto.v1.MetadataServiceGrpc;
import io.lograft.proto.v1.OffsetAnswer;
import io.lograft.proto.v1.OffsetQuery;
import io.lograft.wire.ErrorCodes;
import io.lograft.wire.WireBytes;
import io.lograft.wire.WireIsolation;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * Sends the SDK's ListOffsets queries to partition leaders, and retries across leader changes until the timeout.
 * {@link #lookUpAll} is thread-safe.
 */
public final class ListOffsetsClient {
    private final ClientRpcSender calls;
    private final ClientMetadataUpdater metadata;
    private final OffsetQueryBatcher batcher;

    ListOffsetsClient(ClientRpcSender calls, ClientMetadataUpdater metadata, OffsetQueryBatcher batcher) {
        this.batcher = batcher;
        this.calls = calls;
        this.metadata = metadata;
    }

    /** An offset query for one partition, such as for its start, its end, a timestamp, or the age of a record. */
    public sealed interface Spec permits Earliest, Latest, AtOrAfter, MaxTimestamp, AgeOf, LastOf {}

    /** The log start offset. */
    public record Earliest() implements Spec {}

    /** The end for a reader: the last stable offset, or the high watermark for one of uncommitted records. */
    public record Latest(Isolation isolation) implements Spec {}

    /** The first offset whose record has this timestamp or a later one. */
    public record AtOrAfter(long timeMs, Isolation isolation) implements Spec {}

    /** The record with the greatest timestamp, the first of them where several have it. */
    public record MaxTimestamp() implements Spec {}

    /** The age of the first record at or after this offset. */
    public record AgeOf(long offset) implements Spec {}

    /** The last record of the producer with this name. */
    public record LastOf(String producerName) implements Spec {}

    /**
     * The result of a query: an offset or -1, with its record's timestamp if requested.
     *
     * @param ageMs of the record, by the clock of its leader; 0 where it was not asked for, or there is no record
     * @param sequence the last sequence of a named producer; 0 if the partition has none
     * @param heldCount the number of offsets beyond the last stable offset, if that was requested
     */
    public record Result(long offset, long timestampMs, int leaderEpoch, long ageMs, long sequence, long heldCount) {}

    /** The result or the failure of each partition. */
    public record Results(Map<TopicPartition, Result> found, Map<TopicPartition, Failure> missing) {}

    /** Returns results for all partitions, or else a failure. */
    public CompletableFuture<ClientRpcSender.Reply<Map<TopicPartition, Result>>> lookUpAll(
            Map<TopicPartition, Spec> specs, long timeoutMs) {
        return calls.leadersOfAll(
                specs.keySet(), forLeaders(specs, Optional.empty()), ClientRetryPolicy.OFFSETS, timeoutMs);
    }

    /**
     * Returns a result or a failure for each partition, so that a missing leader or topic does not fail the others.
     * Concurrent calls share their requests.
     */
    public CompletableFuture<Results> lookUpEach(Map<TopicPartition, Spec> specs, long timeoutMs) {
        return calls.leadersOfEach(
                        specs.keySet(),
                        forLeaders(specs, Optional.of(batcher)),
                        ClientRetryPolicy.OFFSETS_IF_PRESENT,
                        timeoutMs)
                .thenApply(replies -> {
                    Results responses = new Results(new HashMap<>(), new HashMap<>());
                    replies.forEach((partition, reply) -> {
                        if (reply.failure() == null) {
                            responses.found().put(partition, reply.response());
                        } else {
                            responses.missing().put(partition, reply.failure());
                        }
                    });
                    return responses;
                });
    }

    /** Resolves a seek target to an offset, or returns the failure. */
    public CompletableFuture<ClientRpcSender.Reply<Long>> find(
            TopicPartition partition, SeekTarget place, Isolation isolation, long timeoutMs) {
        Spec end = place.end() == LogStartOrEnd.EARLIEST ? new Earliest() : new Latest(isolation);
        long deadlineMs = ClientLoop.nowMs() + timeoutMs;
        return offset(partition, end, timeoutMs).thenCompose(atEnd -> {
            if (atEnd.failure() != null || !place.isByTime()) {
                return CompletableFuture.completedFuture(atEnd);
            }
            // The end is queried first, so that neither result skips a record written in between.
            long leftMs = Math.max(1, deadlineMs - ClientLoop.nowMs());
            return offset(partition, new AtOrAfter(place.sinceMs(), isolation), leftMs)
                    .thenApply(byTime -> byTime.failure() == null && byTime.response() < 0 ? atEnd : byTime);
        });
    }

    private CompletableFuture<ClientRpcSender.Reply<Long>> offset(TopicPartition partition, Spec spec, long timeoutMs) {
        return lookUpAll(Map.of(partition, spec), timeoutMs)
                .thenApply(
                        reply -> reply.map(responses -> responses.get(partition).offset()));
    }

    private PartitionLeaderRpc<ListOffsetsRequest, ListOffsetsResponse, Result> forLeaders(
            Map<TopicPartition, Spec> specs,
            Optional<PartitionLeaderRpc.Batcher<ListOffsetsRequest, ListOffsetsResponse>> sharedBy) {
        Map<TopicPartition, Spec> fixed = Map.copyOf(specs);
        return new PartitionLeaderRpc<>(
                MetadataServiceGrpc.getListOffsetsMethod(),
                (view, requested) -> {
                    ListOffsetsRequest.Builder request = ListOffsetsRequest.newBuilder();
                    requested.forEach(partition -> request.addQueries(query(view, partition, fixed.get(partition))));
                    return request.build();
                },
                response -> response.getAnswersList().stream().map(this::take).toList(),
                sharedBy);
    }

    private static OffsetQuery query(ClientMetadataSnapshot view, TopicPartition partition, Spec spec) {
        OffsetQuery.Builder query = OffsetQuery.newBuilder()
                .setTopicId(
                        WireBytes.topicId(view.topics().get(partition.topic()).id()))
                .setPartition(partition.partition())
                .setCurrentLeaderEpoch(view.partition(partition).leaderEpoch());
        switch (spec) {
            case AtOrAfter(long timeMs, Isolation isolation) ->
                query.setAtOrAfterMs(timeMs).setIsolation(WireIsolation.message(isolation));
            case AgeOf(long offset) -> query.setAgeOfOffset(offset);
            case LastOf(String producerName) -> query.setLastOfProducer(producerName);
            case MaxTimestamp _ -> query.setMaxTimestamp(true);
            case Latest(Isolation isolation) -> query.setLatest(true).setIsolation(WireIsolation.message(isolation));
            case Earliest _ -> query.setEarliest(true);
        }
        return query.build();
    }

    private ClientRpcSender.Reply<Result> take(OffsetAnswer response) {
        if (response.hasLeaderHint()) {
            metadata.hint(WireBytes.topicId(response.getTopicId()), response.getPartition(), response.getLeaderHint());
        }
        return response.hasFailure()
                ? ClientRpcSender.Reply.failed(ErrorCodes.read(response.getFailure()))
                : new ClientRpcSender.Reply<>(
                        new Result(
                                response.getOffset(),
                                response.getTimestampMs(),
                                response.getLeaderEpoch(),
                                response.getAgeMs(),
                                response.getSequence(),
                                response.getHeldCount()),
                        null);
    }
}
