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
 * Allocates producer ids for an idempotent producer. All partitions share the newest id, and another is requested when
 * a partition can no longer use it. A partition gets each id only once, because its sequences restart at 0. That also
 * holds after its topic was deleted and restored. Owned by: client loop.
 */
final class IdentityPool {
    private static final long ATTEMPTS_MS = 30_000;

    private final ClientLoop loop;
    private final Calls calls;
    private final BiConsumer<PartitionLane, ProducerIdentity> granted;
    private final BiConsumer<PartitionLane, Failure> denied;
    private final List<PartitionLane> waiting = new ArrayList<>();
    /** The partitions that have got the newest identity. */
    private final Set<PartitionId> holders = new HashSet<>();

    private ProducerIdentity newest;
    private boolean isAsked;
    private boolean isClosed;
    private Failure lastFailure;

    IdentityPool(
            ClientLoop loop,
            Calls calls,
            BiConsumer<PartitionLane, ProducerIdentity> granted,
            BiConsumer<PartitionLane, Failure> denied) {
        this.denied = denied;
        this.loop = loop;
        this.calls = calls;
        this.granted = granted;
    }

    /** Grants the writer an identity that its partition has not had, now or later. */
    void ask(PartitionLane lane) {
        if (newest != null
                && holders.add(new PartitionId(lane.topicId(), lane.partition().partition()))) {
            granted.accept(lane, newest);
            return;
        }
        waiting.add(lane);
        allocate();
    }

    /** Why there is no identity yet; null if nothing went wrong. */
    Failure lastFailure() {
        return lastFailure;
    }

    void close() {
        isClosed = true;
        waiting.clear();
    }

    private void allocate() {
        if (isAsked || isClosed) {
            return;
        }
        isAsked = true;
        Calls.Question<AllocateProducerIdRequest, AllocateProducerIdResponse> question = new Calls.Question<>(
                ProduceServiceGrpc.getAllocateProducerIdMethod(),
                AllocateProducerIdRequest.getDefaultInstance(),
                answer -> null);
        calls.anyBroker(question, ATTEMPTS_MS, this::onReply);
    }

    private void onReply(Calls.Reply<AllocateProducerIdResponse> reply) {
        isAsked = false;
        lastFailure = reply.failure();
        if (reply.failure() != null) {
            if (reply.failure().code().isDenial()) {
                List.copyOf(waiting).forEach(lane -> denied.accept(lane, reply.failure()));
            }
            loop.schedule(this::allocate, reply.failure().code().isRetriable() ? 0 : Backoff.REQUESTS.maxMs());
            return;
        }
        AllocateProducerIdResponse answer = reply.answer();
        newest = new ProducerIdentity(answer.getProducerId(), (short) answer.getProducerEpoch());
        List<PartitionLane> lanes = List.copyOf(waiting);
        waiting.clear();
        holders.clear();
        lanes.forEach(this::ask);
    }
}
