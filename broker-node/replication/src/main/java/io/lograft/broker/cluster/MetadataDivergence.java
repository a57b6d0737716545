package io.lograft.broker.cluster;

import io.lograft.metadata.image.BrokerImage;
import io.lograft.metadata.image.ClusterImage;
import io.lograft.model.BrokerId;
import java.util.OptionalLong;
import java.util.stream.LongStream;

/**
 * Proves that the quorum lacks changes which it once committed, as after a start with old copies of the voters' disks.
 * Pure.
 *
 * <p>A comparison of indexes would not do, because the old quorum soon reaches them again. But a broker's epoch is the
 * index of its registration, and each start registers with a random incarnation. So two images come from different Raft
 * logs if one has a registration that the other has passed without it. A restore is no such case, because its index and its
 * epochs exceed all earlier ones.
 */
public final class MetadataDivergence {
    private MetadataDivergence() {}

    /** Returns the first index at which the Raft logs of these images are known to differ. Either may be the older one. */
    public static OptionalLong between(ClusterImage one, ClusterImage other) {
        return LongStream.concat(registrationsLacking(one, other), registrationsLacking(other, one))
                .min();
    }

    /**
     * Like {@link #between}, for a copy that an earlier process of this broker has written. Two more things prove it: a
     * copy beyond all that the controllers have sent, and an unfencing that only the copy has, which no further
     * registration replaces.
     */
    public static OptionalLong ofCopy(ClusterImage copy, ClusterImage quorum, BrokerId self, long maxSentIndex) {
        LongStream neverSent = copy.index() > maxSentIndex ? LongStream.of(maxSentIndex + 1) : LongStream.empty();
        // A broker that was unregistered has none.
        long known = quorum.broker(self).map(BrokerImage::lastUnfencedEpoch).orElse(-1L);
        LongStream unfencing = copy.broker(self).stream()
                .mapToLong(BrokerImage::lastUnfencedEpoch)
                .filter(epoch -> known >= 0 && epoch > known);
        return LongStream.concat(LongStream.concat(neverSent, unfencing), between(copy, quorum).stream())
                .min();
    }

    private static LongStream registrationsLacking(ClusterImage lacking, ClusterImage having) {
        return having.brokers().values().stream()
                .filter(registered -> registered.epoch() <= lacking.index())
                .filter(registered -> lacking.broker(registered.id())
                        .filter(known -> known.epoch() < registered.epoch()
                                || (known.epoch() == registered.epoch()
                                        && !known.incarnation().equals(registered.incarnation())))
                        .isPresent())
                .mapToLong(BrokerImage::epoch);
    }
}
