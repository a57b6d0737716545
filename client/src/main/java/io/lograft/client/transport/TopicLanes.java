package io.lograft.client.transport;

import io.lograft.client.core.ClusterView;
import io.lograft.model.Failure;
import io.lograft.model.TopicId;
import io.lograft.record.Murmur2;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;

/**
 * Holds a producer's {@link PartitionLane} for each partition of a topic, and chooses one for each record by its key's
 * hash. Keyless records stick to one partition until it has had a batch's worth or is idle. Immutable, except for the
 * deleted flag and the sticky partition, on which races are harmless.
 */
public final class TopicLanes {
    private static final long SEQUENCES_TOGETHER = 1_000;

    private final TopicId id;
    private final List<PartitionLane> lanes;
    private final Failure stoppedBy;
    private volatile int sticky;
    /** True once the topic's deletion has closed these writers. A restore brings the topic back with the same id. */
    private volatile boolean isGone;

    TopicLanes(TopicId id, List<PartitionLane> lanes, Failure stoppedBy) {
        this.id = id;
        this.stoppedBy = stoppedBy;
        this.lanes = List.copyOf(lanes);
        this.sticky = ThreadLocalRandom.current().nextInt(lanes.size());
    }

    /** Returns false if the topic needs new writers, because it was deleted. */
    boolean serve(TopicId topic) {
        return id.equals(topic) && !isGone;
    }

    /** Marks the topic as deleted, if this writer is one of its own. */
    TopicLanes afterDeletionAt(PartitionLane lane) {
        int partition = lane.partition().partition();
        if (partition < lanes.size() && lanes.get(partition).equals(lane)) {
            isGone = true;
        }
        return this;
    }

    List<PartitionLane> all() {
        return lanes;
    }

    /**
     * Returns the failure that stopped a named producer in the topic's previous incarnation, and still blocks it; null
     * if there is none.
     */
    public Failure stoppedBy() {
        return stoppedBy;
    }

    public int partitionCount() {
        return lanes.size();
    }

    public PartitionLane lane(int partition) {
        return lanes.get(partition);
    }

    public PartitionLane lane(byte[] key) {
        return lanes.get(Murmur2.partition(key, lanes.size()));
    }

    /**
     * Chooses the partition of a named producer's keyless record by its sequence, so that a resend goes to the same
     * one. Neighbouring sequences share a partition.
     */
    public PartitionLane laneOfSequence(long namedId, long sequence) {
        return lanes.get(Math.floorMod(namedId + sequence / SEQUENCES_TOGETHER, lanes.size()));
    }

    /** Returns the current partition for keyless records. */
    public PartitionLane sticky() {
        return lanes.get(sticky);
    }

    /** Moves keyless records on to another partition, one with a leader if there is any. */
    public PartitionLane nextSticky(ClusterView view, String topic) {
        int count = lanes.size();
        int next = (sticky + 1) % count;
        ClusterView.Topic known = view.topics().get(topic);
        for (int i = 0;
                i < count && known != null && known.partitions().get(next).leader() < 0;
                i++) {
            next = (next + 1) % count;
        }
        sticky = next;
        return lanes.get(next);
    }
}
