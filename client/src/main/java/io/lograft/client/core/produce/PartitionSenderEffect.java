package io.lograft.client.core.produce;

import io.lograft.model.Failure;

/** The actions that a producer's {@link PartitionSender} returns, to be carried out in order. */
public sealed interface PartitionSenderEffect {

    /** Send the batch on the stream to the broker, behind all that was sent there before. */
    record Send(ProducerBatch batch, int broker, int leaderEpoch) implements PartitionSenderEffect {}

    /** Acknowledge the batch's records, and free its memory. */
    record Acknowledge(ProducerBatch batch, ProducerBatchAck ack) implements PartitionSenderEffect {}

    /** Fail the batch's records, and free its memory. */
    record Fail(ProducerBatch batch, Failure failure) implements PartitionSenderEffect {}

    /** Refuse records added from now on, and wake the sender, which fails those added before. */
    record Stop(Failure failure) implements PartitionSenderEffect {}

    /** The sender needs an identity that its partition has not had. */
    record RequestIdentity() implements PartitionSenderEffect {}

    /** Send {@link PartitionSenderEvent.Wake} at this time. */
    record WakeAt(long timeMs) implements PartitionSenderEffect {}

    /** The broker does not respond or may have stale metadata, so get metadata from another one. */
    record SuspectBroker(int broker) implements PartitionSenderEffect {}
}
