package io.lograft.broker.mirror;

import io.lograft.broker.access.RequestFailedException;
import io.lograft.metadata.command.TopicLink;
import io.lograft.metadata.image.ClusterImage;
import io.lograft.model.ErrorCode;
import io.lograft.model.PartitionId;
import java.util.Collection;

/**
 * Distinguishes a mirror's periodic sync of group offsets from the final sync during a promotion (the planned switch to
 * this cluster). The two syncs may run concurrently on different brokers. Pure.
 */
public enum MirrorOffsetSyncPhase {
    /**
     * Repeats while the topics are mirrored. Its offsets may be older than those of the final sync, and must not
     * replace them.
     */
    REGULAR,
    /** The final sync of a promotion, after the topics have stopped. */
    LAST;

    /**
     * To be called right before offsets are changed here. It throws a {@link RequestFailedException} that can be
     * retried.
     */
    public void requireAllowed(Collection<PartitionId> partitions, ClusterImage image) {
        boolean isStopped = partitions.stream()
                .flatMap(partition -> image.mirrors().link(partition.topic()).stream())
                .anyMatch(link -> link.state() != TopicLink.State.MIRRORING);
        if (this == REGULAR && isStopped) {
            throw new RequestFailedException(ErrorCode.BUSY, "a promotion or failover has stopped their topics");
        }
    }
}
