package io.lograft.client.core.fetch;

import io.lograft.model.Failure;

/** The actions that a consumer's {@link PartitionFetcher} returns, to be carried out in order. */
public sealed interface PartitionFetcherEffect {

    /** Ask the broker to push from this offset on; data that come back carry the number. */
    record Assign(int broker, long offset, int leaderEpoch, int lastReadEpoch, long number)
            implements PartitionFetcherEffect {}

    /** Tell the broker to push no more. */
    record Unassign(int broker) implements PartitionFetcherEffect {}

    /** Resolve this seek target, and reply with {@link PartitionFetcherEvent.Found} and this number. */
    record LookUp(SeekTarget place, long number) implements PartitionFetcherEffect {}

    /** An offset lookup has set the position. */
    record Positioned(long offset) implements PartitionFetcherEffect {}

    /**
     * Report this error to the application. Nothing is read until it seeks, except that authorization errors are
     * retried.
     */
    record Report(Failure failure) implements PartitionFetcherEffect {}

    /** Send {@link PartitionFetcherEvent.Wake} at this time. */
    record WakeAt(long timeMs) implements PartitionFetcherEffect {}

    /** The broker may have stale metadata, so get metadata from another one. */
    record SuspectBroker(int broker) implements PartitionFetcherEffect {}
}
