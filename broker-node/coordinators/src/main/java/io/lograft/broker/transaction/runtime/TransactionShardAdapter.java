package io.lograft.broker.transaction.runtime;

import io.lograft.broker.budget.TransactionalIdMemoryBudget;
import io.lograft.broker.coordinator.CoordinatorCore;
import io.lograft.broker.coordinator.CoordinatorEffectCollector;
import io.lograft.broker.coordinator.CoordinatorInbox;
import io.lograft.broker.coordinator.CoordinatorKind;
import io.lograft.broker.coordinator.CoordinatorRecord;
import io.lograft.broker.coordinator.CoordinatorTopic;
import io.lograft.broker.participant.TransactionReply;
import io.lograft.broker.participant.TransactionRequest;
import io.lograft.broker.participant.TransactionalProducerIds;
import io.lograft.broker.transaction.TransactionEffect;
import io.lograft.broker.transaction.TransactionEndReason;
import io.lograft.broker.transaction.TransactionListFilter;
import io.lograft.broker.transaction.TransactionShard;
import io.lograft.broker.transaction.TransactionStateRecord;
import io.lograft.model.ErrorCode;
import io.lograft.model.Failure;
import io.lograft.model.InternalTopic;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * Lets the generic {@code CoordinatorRuntime} run a transaction coordinator. It wraps a {@link TransactionShard}, the
 * state machine for one partition of {@code __transaction_state}, which does no I/O itself. This class carries out the
 * state machine's decisions: it encodes and appends records, and sends replies and transaction markers. Owned by: the
 * event loop that runs the state machine.
 */
public final class TransactionShardAdapter implements CoordinatorCore<TransactionRequest, TransactionReply> {
    /** How the runtime routes and refuses the requests of transactions. */
    public static final CoordinatorKind<TransactionRequest, TransactionReply> KIND = new CoordinatorKind<>() {
        @Override
        public InternalTopic topic() {
            return InternalTopic.TRANSACTIONS;
        }

        @Override
        public int partitionOf(TransactionRequest request, int partitionCount) {
            return switch (request) {
                case TransactionRequest.ById byId ->
                    CoordinatorTopic.partitionOf(byId.transactionalId(), partitionCount);
                // A restored record may name a partition that only its former cluster had. No coordinator here holds
                // such a producer id, so any of them can say so.
                case TransactionRequest.Resolve resolve ->
                    TransactionalProducerIds.shardOf(resolve.producer().producerId()) % partitionCount;
            };
        }

        @Override
        public TransactionReply refusal(ErrorCode code, String message) {
            return new TransactionReply.Refused(code, message);
        }

        // Any request may append, but those that end transactions are always taken.
        @Override
        public boolean isBulky(TransactionRequest request) {
            return !(request instanceof TransactionRequest.End);
        }

        // All clients share the limit on transactional ids.
        @Override
        public boolean isClusterFault(Failure refusal) {
            return !refusal.limit().isEmpty() || CoordinatorKind.super.isClusterFault(refusal);
        }
    };

    /** Delivers markers. */
    public interface Markers {
        /** Sends the marker for as long as it is wanted, until the participant has committed it. */
        void deliver(TransactionEffect.WriteMarker marker, BooleanSupplier isWanted, Runnable written);
    }

    private final TransactionShard shard;
    private final CoordinatorInbox<TransactionReply> inbox;
    private final Markers markers;
    private final Consumer<TransactionEndReason> endings;
    private final TransactionalIdMemoryBudget budget;
    private long countedBytes;

    public TransactionShardAdapter(
            TransactionShard shard,
            CoordinatorInbox<TransactionReply> inbox,
            Markers markers,
            Consumer<TransactionEndReason> endings,
            TransactionalIdMemoryBudget budget) {
        this.shard = shard;
        this.inbox = inbox;
        this.markers = markers;
        this.endings = endings;
        this.budget = budget;
    }

    @Override
    public void replay(CoordinatorRecord record) throws IOException {
        TransactionRecordCodec.decode(record.key(), record.value()).ifPresent(shard::replay);
        count(shard.sizeBytes());
    }

    @Override
    public void loaded(CoordinatorEffectCollector<TransactionReply> turn) {
        decide(turn, shard::loaded);
    }

    @Override
    public void handle(long requestId, TransactionRequest request, CoordinatorEffectCollector<TransactionReply> turn) {
        if (shard.addsId(request) && !budget.takesNewIds()) {
            Failure refusal = budget.refuse();
            turn.reply(requestId, KIND.refusal(refusal.code(), refusal.message()));
        } else {
            decide(turn, (now, effects) -> shard.handle(requestId, request, now, effects));
        }
    }

    @Override
    public void dropped() {
        count(0);
    }

    private void count(long sizeBytes) {
        if (sizeBytes != countedBytes) {
            budget.add(sizeBytes - countedBytes);
            countedBytes = sizeBytes;
        }
    }

    @Override
    public void tick(CoordinatorEffectCollector<TransactionReply> turn) {
        decide(turn, shard::tick);
    }

    @Override
    public long nextDeadlineMs() {
        return shard.nextDeadlineMs();
    }

    public TransactionListFilter.Slice list(TransactionListFilter search, String after) {
        return shard.list(search, after);
    }

    private void decide(
            CoordinatorEffectCollector<TransactionReply> turn,
            BiConsumer<TransactionShard.Clocks, List<TransactionEffect>> call) {
        List<TransactionEffect> effects = new ArrayList<>();
        call.accept(new TransactionShard.Clocks(turn.nowMs(), turn.wallMs(), turn.isWallSound()), effects);
        count(shard.sizeBytes());
        for (TransactionEffect effect : effects) {
            switch (effect) {
                case TransactionEffect.Append(TransactionStateRecord record) ->
                    turn.append(List.of(new CoordinatorRecord(
                            TransactionRecordCodec.key(record), TransactionRecordCodec.value(record))));
                case TransactionEffect.Reply reply -> turn.reply(reply.requestId(), reply.reply());
                case TransactionEffect.WriteMarker marker ->
                    turn.whenCommitted(() -> markers.deliver(marker, inbox::isCurrent, () -> written(marker)));
                case TransactionEffect.Count(TransactionEndReason ending) ->
                    turn.whenCommitted(() -> endings.accept(ending));
            }
        }
    }

    private void written(TransactionEffect.WriteMarker marker) {
        inbox.post(turn -> decide(
                turn, (now, effects) -> shard.markerWritten(marker.participant(), marker.decision(), now, effects)));
    }
}
