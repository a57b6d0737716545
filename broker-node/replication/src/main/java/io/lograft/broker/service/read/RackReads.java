package io.lograft.broker.service.read;

import io.lograft.broker.replica.ReadReplica;
import io.lograft.broker.replica.runtime.PartitionRuntime;
import io.lograft.broker.replica.runtime.ReadView;
import io.lograft.broker.service.Leaderships;
import io.lograft.model.BrokerId;
import java.util.Optional;

/**
 * Decides which consumers fetch from a follower (KIP-392). A follower admits only positions that are clearly valid. All
 * others go to the leader, so only a leader ever makes a consumer reset its offset.
 */
final class RackReads {
    private RackReads() {}

    /** True if the replica serves this client as a follower. */
    static boolean admits(PartitionRuntime partition, ReadView view, ReadStart start, Leaderships brokers) {
        return view.role() == ReadView.Role.FOLLOWER
                && isInRack(partition.broker(), start, brokers)
                && isPlain(partition, view, start);
    }

    /** The follower to which a leader sends this client; empty if the leader serves it. */
    static Optional<BrokerId> followerFor(
            PartitionRuntime partition, ReadView view, ReadStart start, Leaderships brokers) {
        // A client whose position the follower would refuse would be sent back and forth.
        if (start.rack().isEmpty()
                || isInRack(partition.broker(), start, brokers)
                || start.offset() > view.highWatermark()
                || !isPlain(partition, view, start)) {
            return Optional.empty();
        }
        return view.readReplicas().stream()
                .filter(follower -> follower.logStartOffset() <= start.offset())
                .map(ReadReplica::broker)
                .filter(follower -> isInRack(follower, start, brokers))
                .findFirst();
    }

    private static boolean isInRack(BrokerId broker, ReadStart start, Leaderships brokers) {
        return !start.rack().isEmpty() && start.rack().equals(brokers.rack(broker));
    }

    /**
     * Returns true if a follower can accept the position. That includes offsets between its high watermark and its log
     * end, because it learns of a commit just after the leader's consumers do.
     */
    private static boolean isPlain(PartitionRuntime partition, ReadView view, ReadStart start) {
        return (start.clientLeaderEpoch() < 0 || start.clientLeaderEpoch() == view.leaderEpoch())
                && start.offset() >= partition.log().logStartOffset()
                && start.offset() <= partition.log().logEndOffset()
                && fitsLastRead(partition, view, start);
    }

    private static boolean fitsLastRead(PartitionRuntime partition, ReadView view, ReadStart start) {
        if (start.style() != ReadStart.Style.STREAM) {
            return LastFetchedEpoch.isPlain(start, partition);
        }
        int epoch = start.lastReadEpoch();
        return epoch < 0
                || (start.offset() == view.logStartOffset()
                        ? epoch <= view.leaderEpoch()
                        : epoch == partition.log().epochAt(start.offset() - 1));
    }
}
