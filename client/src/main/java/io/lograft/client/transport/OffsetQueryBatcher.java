package io.lograft.client.transport;

import io.lograft.proto.v1.ListOffsetsRequest;
import io.lograft.proto.v1.ListOffsetsResponse;
import io.lograft.proto.v1.MetadataServiceGrpc;
import io.lograft.proto.v1.OffsetQuery;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/**
 * Joins the ListOffsets requests that concurrent calls have for one leader, and asks equal queries once. Many groups
 * read the same topics, so their descriptions need the same offsets.
 *
 * <p>A request waits only for the tasks that the loop has already. It never joins one that is in flight, whose offsets
 * could be older than the call. Owned by: client loop.
 */
final class OffsetQueryBatcher implements PartitionLeaderRpc.Batcher<ListOffsetsRequest, ListOffsetsResponse> {
    private final ClientLoop loop;
    private final ClientConnectionPool connections;
    private final Map<Integer, Batch> unsentByLeader = new HashMap<>();

    private record Caller(ListOffsetsRequest request, Consumer<ClientRpcSender.Reply<ListOffsetsResponse>> done) {}

    OffsetQueryBatcher(ClientLoop loop, ClientConnectionPool connections) {
        this.loop = loop;
        this.connections = connections;
    }

    @Override
    public void send(
            int leader,
            ListOffsetsRequest request,
            long timeoutMs,
            Consumer<ClientRpcSender.Reply<ListOffsetsResponse>> done) {
        Batch open = unsentByLeader.get(leader);
        if (open != null
                && open.positions.size() + request.getQueriesCount() <= PartitionLeaderCallRouter.PARTITIONS_MAX) {
            open.add(new Caller(request, done), timeoutMs);
            return;
        }
        Batch batch = new Batch();
        batch.add(new Caller(request, done), timeoutMs);
        unsentByLeader.put(leader, batch);
        loop.execute(() -> {
            unsentByLeader.remove(leader, batch);
            batch.sendTo(leader);
        });
    }

    /** The queries of one request, and the calls that wait for them. */
    private final class Batch {
        private final Map<OffsetQuery, Integer> positions = new LinkedHashMap<>();
        private final List<Caller> callers = new ArrayList<>();
        private long timeoutMs = Long.MAX_VALUE;

        void add(Caller caller, long leftMs) {
            callers.add(caller);
            caller.request().getQueriesList().forEach(query -> positions.putIfAbsent(query, positions.size()));
            timeoutMs = Math.min(timeoutMs, leftMs);
        }

        void sendTo(int leader) {
            ClientRpcSender.unary(
                    connections.channelTo(leader),
                    MetadataServiceGrpc.getListOffsetsMethod(),
                    ListOffsetsRequest.newBuilder()
                            .addAllQueries(positions.keySet())
                            .build(),
                    timeoutMs,
                    reply -> callers.forEach(caller ->
                            caller.done().accept(reply.map(all -> answersTo(caller.request(), all)))));
        }

        /** Ends at the first query that the broker has left out, which the caller reports. */
        private ListOffsetsResponse answersTo(ListOffsetsRequest request, ListOffsetsResponse all) {
            return ListOffsetsResponse.newBuilder()
                    .addAllAnswers(request.getQueriesList().stream()
                            .map(positions::get)
                            .takeWhile(position -> position < all.getAnswersCount())
                            .map(all::getAnswers)
                            .toList())
                    .build();
        }
    }
}
