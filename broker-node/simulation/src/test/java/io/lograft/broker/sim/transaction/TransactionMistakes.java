package io.lograft.broker.sim.transaction;

import io.lograft.broker.log.state.PartitionProducerStatus;
import io.lograft.broker.participant.TransactionDecision;
import io.lograft.broker.participant.TransactionReply;
import io.lograft.broker.replica.ProduceOptions;
import io.lograft.broker.replica.ReplicaEffect;
import io.lograft.broker.replica.ReplicaEvent;
import io.lograft.broker.replica.RequiredAcks;
import io.lograft.broker.sim.Mutation;
import io.lograft.broker.sim.ReplicaWatch;
import io.lograft.model.InternalTopic;
import io.lograft.record.TransactionMarker.Outcome;

/** The deliberate mistakes about transactions and other coordinators that are planted in the events and the log of a replica. */
public final class TransactionMistakes {
    private TransactionMistakes() {}

    /** The event that the replica gets instead. */
    public static ReplicaEvent deliver(Mutation mutation, ReplicaWatch replica, ReplicaEvent event) {
        if (mutation == Mutation.HELD_TAKEN_FOR_ORPHAN
                && event
                        instanceof
                        ReplicaEvent.CoordinatorReplied(
                                ReplicaEffect.RequestOutcome asked,
                                TransactionReply.Held held)) {
            TransactionDecision abort = new TransactionDecision(
                    asked.producer(), asked.producer().epoch(), Math.max(asked.lastMarkerNumber(), 0), Outcome.ABORT);
            return new ReplicaEvent.CoordinatorReplied(asked, new TransactionReply.Orphaned(abort));
        }
        if (mutation == Mutation.ORPHANS_NOT_ENDED
                && event
                        instanceof
                        ReplicaEvent.CoordinatorReplied(ReplicaEffect.RequestOutcome asked, TransactionReply any)) {
            return new ReplicaEvent.CoordinatorReplied(asked, new TransactionReply.Held("any"));
        }
        if ((mutation == Mutation.DECISIONS_NOT_AWAITED || mutation == Mutation.QUEUE_STATE_NOT_AWAITED)
                && event instanceof ReplicaEvent.Produced write
                && replica.runtime()
                        .internalTopic()
                        .filter(topic -> topic != InternalTopic.OFFSETS)
                        .isPresent()) {
            return new ReplicaEvent.Produced(
                    write.requestId(),
                    write.header(),
                    new ProduceOptions(
                            RequiredAcks.LEADER,
                            write.options().timeoutMs(),
                            write.options().clientLeaderEpoch(),
                            write.options().sequences(),
                            null),
                    write.deadlineMs(),
                    write.atOffset());
        }
        return event;
    }

    /** A producer as the leader sees it. */
    public static PartitionProducerStatus seen(Mutation mutation, PartitionProducerStatus real) {
        return mutation == Mutation.MARKER_NUMBERS_IGNORED
                ? new PartitionProducerStatus(
                        real.producerId(),
                        real.epoch(),
                        real.lastSequence(),
                        real.timestampMs(),
                        PartitionProducerStatus.NONE,
                        real.openOffset(),
                        real.openedMs())
                : real;
    }
}
