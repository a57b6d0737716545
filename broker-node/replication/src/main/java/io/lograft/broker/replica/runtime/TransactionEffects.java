package io.lograft.broker.replica.runtime;

import io.lograft.broker.participant.Participant;
import io.lograft.broker.participant.TransactionRequest;
import io.lograft.broker.participant.TransactionalWrite;
import io.lograft.broker.replica.ProduceOutcome;
import io.lograft.broker.replica.ReplicaEffect;
import io.lograft.broker.replica.ReplicaEvent;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Executes a leader's effects that concern transactions. Owned by: partition loop. */
final class TransactionEffects {
    private static final Logger LOG = LoggerFactory.getLogger(TransactionEffects.class);

    private final ReplicaContext partition;
    private final OpenRequests requests;
    private final Consumer<ReplicaEvent> mailbox;

    /** {@code mailbox} takes events for the replica from any thread. */
    TransactionEffects(ReplicaContext partition, OpenRequests requests, Consumer<ReplicaEvent> mailbox) {
        this.partition = partition;
        this.requests = requests;
        this.mailbox = mailbox;
    }

    void execute(ReplicaEffect.OfTransaction effect) {
        switch (effect) {
            case ReplicaEffect.AskAdmission ask ->
                ask(
                        ask,
                        new TransactionRequest.Admit(
                                ask.records().transactionalId(),
                                ask.producer(),
                                ask.records().flow(),
                                new Participant.Partition(partition.id()),
                                ask.lastMarkerNumber()));
            case ReplicaEffect.AskOutcome ask ->
                ask(
                        ask,
                        new TransactionRequest.Resolve(
                                ask.producer(),
                                new Participant.Partition(partition.id()),
                                ask.lastMarkerNumber(),
                                false));
            case ReplicaEffect.ResumeParked resume -> mailbox.accept(new ReplicaEvent.ParkedDue(resume.producerId()));
            case ReplicaEffect.EndOrphan orphan -> partition.loop().execute(() -> end(orphan.end()));
        }
    }

    private void ask(ReplicaEffect.Ask question, TransactionRequest request) {
        var unused = partition
                .ports()
                .coordinators()
                .ask(request)
                .thenAccept(reply -> mailbox.accept(new ReplicaEvent.CoordinatorAnswered(question, reply)));
    }

    /**
     * Appends the marker of an orphaned transaction. If that is refused, the leader's next review queries the
     * coordinator again.
     */
    private void end(TransactionalWrite.OrphanEnd end) {
        requests.produce(ProduceWork.ofMarker(
                end, end.decision(), partition.loop().clock().wallMs(), outcome -> {
                    if (outcome instanceof ProduceOutcome.Acknowledged) {
                        partition.ports().metrics().transactionResolved();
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
