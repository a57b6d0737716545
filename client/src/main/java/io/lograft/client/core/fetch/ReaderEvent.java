package io.lograft.client.core.fetch;

import io.lograft.model.Failure;

/** The inputs of a consumer's {@link PartitionFetcher}. */
public sealed interface ReaderEvent {

    /** Time has passed. */
    record Wake() implements ReaderEvent {
        public static final Wake INSTANCE = new Wake();
    }

    /**
     * The partition's leader as metadata have it; broker -1 while there is none.
     *
     * @param follower an in-sync follower in the client's rack, to be read instead of the leader; -1 for none
     */
    record LeaderIs(int broker, int epoch, int follower) implements ReaderEvent {
        /** Creates the event without a follower to read from. */
        public LeaderIs(int broker, int epoch) {
            this(broker, epoch, -1);
        }
    }

    /**
     * Read from this offset on.
     *
     * @param lastReadEpoch leader epoch of the record before it, -1 where that was not read
     */
    record Seek(long offset, int lastReadEpoch) implements ReaderEvent {}

    /** Resolve this seek target, and read from there. */
    record SeekTo(LogPlace place) implements ReaderEvent {}

    /** The result of a {@link ReaderEffect.LookUp}. */
    record Found(long number, long offset) implements ReaderEvent {}

    /** A {@link ReaderEffect.LookUp} has failed. */
    record NotFound(long number, Failure failure) implements ReaderEvent {}

    /**
     * Batches came in.
     *
     * @param nextOffset offset behind the last of them
     * @param lastEpoch leader epoch of the last of them
     */
    record Fetched(long number, long nextOffset, int lastEpoch) implements ReaderEvent {}

    /** The broker does not serve the partition any more. */
    record Refused(long number, Failure failure) implements ReaderEvent {}

    /** The stream to a broker broke. */
    record StreamBroken(int broker, Failure failure) implements ReaderEvent {}

    /** Stop reading for now. */
    record Pause() implements ReaderEvent {
        public static final Pause INSTANCE = new Pause();
    }

    /** Resume at this offset. */
    record Resume(long offset) implements ReaderEvent {}
}
