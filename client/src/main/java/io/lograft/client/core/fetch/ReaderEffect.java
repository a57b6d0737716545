package io.lograft.client.core.fetch;

import io.lograft.model.Failure;

/** The actions that a consumer's {@link PartitionFetcher} returns, to be carried out in order. */
public sealed interface ReaderEffect {

    /** Ask the broker to push from this offset on; data that come back carry the number. */
    record Assign(int broker, long offset, int leaderEpoch, int lastReadEpoch, long number) implements ReaderEffect {}

    /** Tell the broker to push no more. */
    record Unassign(int broker) implements ReaderEffect {}

    /** Resolve this seek target, and reply with {@link ReaderEvent.Found} and this number. */
    record LookUp(LogPlace place, long number) implements ReaderEffect {}

    /** An offset lookup has set the position. */
    record Positioned(long offset) implements ReaderEffect {}

    /**
     * Report this error to the application. Nothing is read until it seeks, except that authorization errors are
     * retried.
     */
    record Report(Failure failure) implements ReaderEffect {}

    /** Send {@link ReaderEvent.Wake} at this time. */
    record WakeAt(long timeMs) implements ReaderEffect {}

    /** The broker may have stale metadata, so get metadata from another one. */
    record SuspectBroker(int broker) implements ReaderEffect {}
}
