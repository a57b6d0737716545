package io.lograft.broker.service.read;

import io.lograft.broker.replica.ConsumerReadableReplica;
import io.lograft.broker.replica.runtime.ReplicaReadBounds;
import io.lograft.broker.replica.runtime.ReplicaRuntime;
import io.lograft.broker.service.PartitionLeaderLookup;
import io.lograft.model.BrokerId;
import java.util.Optional;

/**
 * Decides which consumers fetch from a follower (KIP-392). A follower serves only fetch positions that are clearly
 * valid. All other fetches go to the leader, so only a leader ever makes a consumer reset its offset.
 */
final class FollowerFetchPolicy {
    private FollowerFetchPolicy() {}

    /** Returns true if the replica is a follower and may serve this client's fetch. */
    static boolean admits(
            ReplicaRuntime partition, ReplicaReadBounds view, FetchStartPosition start, PartitionLeaderLookup brokers) {
        return view.role() == ReplicaReadBounds.Role.FOLLOWER
                && isInRack(partition.broker(), start, brokers)
                && isClearlyValid(partition, view, start);
    }

    /** The follower to which a leader sends this client; empty if the leader serves it. */
    static Optional<BrokerId> followerFor(
            ReplicaRuntime partition, ReplicaReadBounds view, FetchStartPosition start, PartitionLeaderLookup brokers) {
        // A client whose position the follower would refuse would be sent back and forth.
        if (start.rack().isEmpty()
                || isInRack(partition.broker(), start, brokers)
                || start.offset() > view.highWatermark()
                || !isClearlyValid(partition, view, start)) {
            return Optional.empty();
        }
        return view.readReplicas().stream()
                .filter(follower -> follower.logStartOffset() <= start.offset())
                .map(ConsumerReadableReplica::broker)
                .filter(follower -> isInRack(follower, start, brokers))
                .findFirst();
    }

    private static boolean isInRack(BrokerId broker, FetchStartPosition start, PartitionLeaderLookup brokers) {
        return !start.rack().isEmpty() && start.rack().equals(brokers.rack(broker));
    }

    /**
     * Returns true if a follower can accept the position. That includes offsets between its high watermark and its log
     * end, because it learns of a commit just after the leader's consumers do.
     */
    private static boolean isClearlyValid(ReplicaRuntime partition, ReplicaReadBounds view, FetchStartPosition start) {
        return (start.clientLeaderEpoch() < 0 || start.clientLeaderEpoch() == view.leaderEpoch())
                && start.offset() >= partition.log().logStartOffset()
                && start.offset() <= partition.log().logEndOffset()
                && fitsLastRead(partition, view, start);
    }

    private static boolean fitsLastRead(ReplicaRuntime partition, ReplicaReadBounds view, FetchStartPosition start) {
        if (start.style() != FetchStartPosition.Style.STREAM) {
            return LastFetchedEpochCheck.isClearlyValid(start, partition);
        }
        int epoch = start.lastReadEpoch();
        return epoch < 0
                || (start.offset() == view.logStartOffset()
                        ? epoch <= view.leaderEpoch()
                        : epoch == partition.log().epochAt(start.offset() - 1));
    }
}
