package io.lograft.client.transport;

import io.lograft.client.core.produce.ProducerIdentity;
import io.lograft.model.Backoff;
import io.lograft.model.Failure;
import io.lograft.model.PartitionId;
import io.lograft.proto.v1.AllocateProducerIdRequest;
import io.lograft.proto.v1.AllocateProducerIdResponse;
import io.lograft.proto.v1.ProduceServiceGrpc;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.BiConsumer;

/**
 * Requests producer ids from the brokers for one idempotent SDK producer, and gives them to the partitions that it
 * writes to. All partitions share the newest id, and another is requested when a partition can no longer use it.
 *
 * <p>A partition's sequence numbers restart at 0 whenever it gets an id. So that no sequence number is reused, a
 * partition never gets the same id twice, even if its topic was deleted and restored. Owned by: client loop.
 */
final class ClientProducerIdProvider {
    private static final long ATTEMPTS_MS = 30_000;
    private static final int DELETED_PARTITIONS_MAX = 1_000;

    private final ClientLoop loop;
    private final ClientRpcSender calls;
    private final BiConsumer<ProducerPartitionWriter, ProducerIdentity> granted;
    private final BiConsumer<ProducerPartitionWriter, Failure> denied;
    private final List<ProducerPartitionWriter> waiting = new ArrayList<>();
    /** The partitions that have got the newest identity. */
    private final Set<PartitionId> holders = new HashSet<>();

    private ProducerIdentity newest;
    /** At most this many of the holders are deleted. */
    private int deletedCount;

    private boolean isRequested;
    private boolean isClosed;

    ClientProducerIdProvider(
            ClientLoop loop,
            ClientRpcSender calls,
            BiConsumer<ProducerPartitionWriter, ProducerIdentity> granted,
            BiConsumer<ProducerPartitionWriter, Failure> denied) {
        this.denied = denied;
        this.loop = loop;
        this.calls = calls;
        this.granted = granted;
    }

    /** Grants the writer an identity that its partition has not had, now or later. */
    void request(ProducerPartitionWriter lane) {
        if (newest != null
                && holders.add(new PartitionId(lane.topicId(), lane.partition().partition()))) {
            granted.accept(lane, newest);
            return;
        }
        waiting.add(lane);
        allocate();
    }

    /**
     * Counts a deleted partition. It stays a holder, because a restore may bring it back. Once there are many, the newest
     * identity is no longer granted, so that its holders can be forgotten.
     */
    void partitionDeleted() {
        if (++deletedCount >= DELETED_PARTITIONS_MAX) {
            newest = null;
            holders.clear();
            deletedCount = 0;
        }
    }

    void close() {
        isClosed = true;
        waiting.clear();
    }

    private void allocate() {
        if (isRequested || isClosed) {
            return;
        }
        isRequested = true;
        ClientRpcSender.Request<AllocateProducerIdRequest, AllocateProducerIdResponse> rpc =
                new ClientRpcSender.Request<>(
                        ProduceServiceGrpc.getAllocateProducerIdMethod(),
                        AllocateProducerIdRequest.getDefaultInstance(),
                        response -> null);
        calls.anyBroker(rpc, ATTEMPTS_MS, this::onReply);
    }

    private void onReply(ClientRpcSender.Reply<AllocateProducerIdResponse> reply) {
        isRequested = false;
        if (reply.failure() != null) {
            if (reply.failure().code().isDenial()) {
                List.copyOf(waiting).forEach(lane -> denied.accept(lane, reply.failure()));
            }
            loop.schedule(this::allocate, reply.failure().code().isRetriable() ? 0 : Backoff.REQUESTS.maxMs());
            return;
        }
        AllocateProducerIdResponse response = reply.response();
        newest = new ProducerIdentity(response.getProducerId(), (short) response.getProducerEpoch(), false);
        List<ProducerPartitionWriter> writers = List.copyOf(waiting);
        waiting.clear();
        holders.clear();
        writers.forEach(this::request);
    }
}
