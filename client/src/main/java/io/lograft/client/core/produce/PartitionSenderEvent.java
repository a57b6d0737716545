package io.lograft.client.core.produce;

import io.lograft.model.Failure;

/** An input event of {@link PartitionSender}, the state machine that sends a producer's batches to one partition. */
public sealed interface PartitionSenderEvent {

    /** Records wait, or time has passed. */
    record Wake() implements PartitionSenderEvent {
        public static final Wake INSTANCE = new Wake();
    }

    /** The producer's buffer is full, so the minimum linger must end to free it. */
    record BufferFull() implements PartitionSenderEvent {
        public static final BufferFull INSTANCE = new BufferFull();
    }

    /** Another partition's minimum linger has ended, and this partition's records may share its requests. */
    record OtherLingerEnded() implements PartitionSenderEvent {
        public static final OtherLingerEnded INSTANCE = new OtherLingerEnded();
    }

    /** The partition's leader as metadata have it; broker -1 while there is none. */
    record LeaderIs(int broker, int epoch) implements PartitionSenderEvent {}

    /** The topic was deleted, or recreated under its name: nothing that waits can be written. */
    record TopicGone(Failure failure) implements PartitionSenderEvent {}

    /** The leader acknowledged a batch. */
    record Acknowledged(ProducerBatch batch, ProducerBatchAck ack) implements PartitionSenderEvent {}

    /**
     * A broker refused the copy of a batch that was sent under this correlation id.
     *
     * @param blamedCount how many of its records are at fault; 0 if the refusal is about the whole batch
     */
    record Refused(ProducerBatch batch, long correlationId, Failure failure, int blamedCount)
            implements PartitionSenderEvent {}

    /** A leader has reported that all brokers support batches with sequence gaps. */
    record GapsSupported() implements PartitionSenderEvent {
        public static final GapsSupported INSTANCE = new GapsSupported();
    }

    /** The stream to a broker broke: the batches sent on it may have been written or not. */
    record StreamBroken(int broker, Failure failure) implements PartitionSenderEvent {}

    /** An identity that this partition has not used before. */
    record IdentityGranted(ProducerIdentity identity) implements PartitionSenderEvent {}

    /** The producer is closed: unacknowledged batches fail. */
    record Aborted(Failure failure) implements PartitionSenderEvent {}

    /** The broker holds batches back for a quota. Timeouts count from the last such notice. */
    record Throttled(int broker) implements PartitionSenderEvent {}
}
