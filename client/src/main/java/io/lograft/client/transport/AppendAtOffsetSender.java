package io.lograft.client.transport;

import com.google.protobuf.UnsafeByteOperations;
import io.lograft.client.core.ClientMetadataSnapshot;
import io.lograft.model.ErrorCode;
import io.lograft.model.Failure;
import io.lograft.model.TopicPartition;
import io.lograft.proto.v1.AppendAtOffsetRequest;
import io.lograft.proto.v1.AppendAtOffsetResponse;
import io.lograft.proto.v1.ProduceServiceGrpc;
import io.lograft.wire.ErrorCodes;
import io.lograft.wire.WireBytes;
import java.nio.ByteBuffer;
import java.util.concurrent.CompletableFuture;

/**
 * Implements {@code Admin.appendAtOffset}: sends batches imported from another log to a partition's leader. It does not
 * retry, so after a failure the caller must check the log end offset. {@link #append} is thread-safe.
 */
public final class AppendAtOffsetSender {
    private final ClientLoop loop;
    private final ClientMetadataUpdater metadata;
    private final ClientConnectionPool connections;

    AppendAtOffsetSender(ClientLoop loop, ClientMetadataUpdater metadata, ClientConnectionPool connections) {
        this.loop = loop;
        this.metadata = metadata;
        this.connections = connections;
    }

    /** Appends the batches at their original offsets. Completes with the next offset, or the failure. */
    public CompletableFuture<ClientRpcSender.Reply<Long>> append(
            TopicPartition partition, ByteBuffer batches, long timeoutMs) {
        CompletableFuture<ClientRpcSender.Reply<Long>> done = new CompletableFuture<>();
        metadata.await(view -> leader(view, partition) >= 0, timeoutMs)
                .thenAccept(known -> loop.execute(() -> send(partition, batches, timeoutMs, done)));
        return loop.orClosed(done);
    }

    private static int leader(ClientMetadataSnapshot view, TopicPartition partition) {
        return view.topic(partition.topic())
                .filter(topic -> partition.partition() < topic.partitions().size())
                .map(topic -> topic.partitions().get(partition.partition()).leader())
                .orElse(-1);
    }

    private void send(
            TopicPartition partition,
            ByteBuffer batches,
            long timeoutMs,
            CompletableFuture<ClientRpcSender.Reply<Long>> done) {
        ClientMetadataSnapshot view = metadata.view();
        int leader = leader(view, partition);
        if (leader < 0) {
            done.complete(ClientRpcSender.Reply.failed(
                    new Failure(ErrorCode.LEADER_NOT_AVAILABLE, "partition " + partition + " has no leader")));
            return;
        }
        ClientMetadataSnapshot.Topic topic = view.topics().get(partition.topic());
        AppendAtOffsetRequest request = AppendAtOffsetRequest.newBuilder()
                .setTopicId(WireBytes.topicId(topic.id()))
                .setPartition(partition.partition())
                .setCurrentLeaderEpoch(
                        topic.partitions().get(partition.partition()).leaderEpoch())
                .setTimeoutMs((int) timeoutMs)
                .setRecords(UnsafeByteOperations.unsafeWrap(batches))
                .build();
        ClientRpcSender.unary(
                connections.channelTo(leader),
                ProduceServiceGrpc.getAppendAtOffsetMethod(),
                request,
                timeoutMs,
                reply -> done.complete(nextOffsetOf(topic, partition, reply)));
    }

    private ClientRpcSender.Reply<Long> nextOffsetOf(
            ClientMetadataSnapshot.Topic topic,
            TopicPartition partition,
            ClientRpcSender.Reply<AppendAtOffsetResponse> reply) {
        if (reply.failure() != null) {
            return ClientRpcSender.Reply.failed(reply.failure());
        }
        AppendAtOffsetResponse response = reply.response();
        if (!response.hasFailure()) {
            return new ClientRpcSender.Reply<>(response.getNextOffset(), null);
        }
        if (response.hasLeaderHint()) {
            metadata.hint(topic.id(), partition.partition(), response.getLeaderHint());
        }
        return ClientRpcSender.Reply.failed(ErrorCodes.read(response.getFailure()));
    }
}
