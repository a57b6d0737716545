package io.lograft.client.core.fetch;

import io.lograft.model.Failure;

/** The inputs of a consumer's {@link PartitionFetcher}. */
public sealed interface PartitionFetcherEvent {

    /** Time has passed. */
    record Wake() implements PartitionFetcherEvent {
        public static final Wake INSTANCE = new Wake();
    }

    /**
     * The partition's leader as metadata have it; broker -1 while there is none.
     *
     * @param follower an in-sync follower in the client's rack, to be read instead of the leader; -1 for none
     */
    record LeaderIs(int broker, int epoch, int follower) implements PartitionFetcherEvent {}

    /**
     * Read from this offset on.
     *
     * @param lastReadEpoch leader epoch of the record before it, -1 where that was not read
     */
    record Seek(long offset, int lastReadEpoch) implements PartitionFetcherEvent {}

    /** Resolve this seek target, and read from there. */
    record SeekTo(SeekTarget place) implements PartitionFetcherEvent {}

    /** The result of a {@link PartitionFetcherEffect.LookUp}. */
    record Found(long number, long offset) implements PartitionFetcherEvent {}

    /** A {@link PartitionFetcherEffect.LookUp} has failed. */
    record NotFound(long number, Failure failure) implements PartitionFetcherEvent {}

    /**
     * Batches came in.
     *
     * @param nextOffset offset behind the last of them
     * @param lastEpoch leader epoch of the last of them
     */
    record Fetched(long number, long nextOffset, int lastEpoch) implements PartitionFetcherEvent {}

    /** The broker does not serve the partition any more. */
    record Refused(long number, Failure failure) implements PartitionFetcherEvent {}

    /** The stream to a broker broke. */
    record StreamBroken(int broker, Failure failure) implements PartitionFetcherEvent {}

    /** Stop reading for now. */
    record Pause() implements PartitionFetcherEvent {
        public static final Pause INSTANCE = new Pause();
    }

    /** Resume at this offset. */
    record Resume(long offset) implements PartitionFetcherEvent {}
}
