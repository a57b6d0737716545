package io.lograft.broker.replica.runtime;

import io.lograft.broker.participant.TransactionParticipant;
import io.lograft.broker.participant.TransactionRequest;
import io.lograft.broker.participant.TransactionalBatchInfo;
import io.lograft.broker.replica.ProduceOutcome;
import io.lograft.broker.replica.ReplicaEffect;
import io.lograft.broker.replica.ReplicaEvent;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Carries out the transaction work that a partition leader's state machine requests, such as querying the transaction
 * coordinator, or appending a marker that was lost. Owned by: partition loop.
 */
final class ReplicaTransactionEffectExecutor {
    private static final Logger LOG = LoggerFactory.getLogger(ReplicaTransactionEffectExecutor.class);

    private final ReplicaContext partition;
    private final PendingProduceAndDeleteTracker requests;
    private final Consumer<ReplicaEvent> mailbox;

    /** {@code mailbox} takes events for the replica from any thread. */
    ReplicaTransactionEffectExecutor(
            ReplicaContext partition, PendingProduceAndDeleteTracker requests, Consumer<ReplicaEvent> mailbox) {
        this.partition = partition;
        this.requests = requests;
        this.mailbox = mailbox;
    }

    void execute(ReplicaEffect.OfTransaction effect) {
        switch (effect) {
            case ReplicaEffect.RequestAdmission query ->
                send(
                        query,
                        new TransactionRequest.Admit(
                                query.records().transactionalId(),
                                query.producer(),
                                query.records().flow(),
                                new TransactionParticipant.Partition(partition.id()),
                                query.lastMarkerNumber()));
            case ReplicaEffect.RequestOutcome query ->
                send(
                        query,
                        new TransactionRequest.Resolve(
                                query.producer(),
                                new TransactionParticipant.Partition(partition.id()),
                                query.lastMarkerNumber(),
                                false));
            case ReplicaEffect.ResumeParked resume -> mailbox.accept(new ReplicaEvent.ParkedDue(resume.producerId()));
            case ReplicaEffect.EndOrphan orphan -> partition.loop().execute(() -> end(orphan.end()));
        }
    }

    private void send(ReplicaEffect.CoordinatorRequest query, TransactionRequest request) {
        partition
                .dependencies()
                .coordinators()
                .send(request)
                .thenAccept(reply -> mailbox.accept(new ReplicaEvent.CoordinatorReplied(query, reply)));
    }

    /**
     * Appends the marker of an orphaned transaction. If that is refused, the leader's next review queries the
     * coordinator again.
     */
    private void end(TransactionalBatchInfo.OrphanEnd end) {
        requests.produce(ProduceBatchRequest.ofMarker(
                end, end.decision(), partition.loop().clock().wallMs(), (outcome, logAppendTimeMs) -> {
                    if (outcome instanceof ProduceOutcome.Acknowledged) {
                        partition.dependencies().metrics().transactionResolved();
                        LOG.warn(
                                "{}: the transaction of {} at offset {} had lost its marker, and was ended with {}",
                                partition.name(),
                                end.decision().producer(),
                                end.openOffset(),
                                end.decision().outcome());
                    }
                }));
    }
}
