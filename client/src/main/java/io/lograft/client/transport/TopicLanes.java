package io.lograft.client.transport;

import io.lograft.client.core.ClusterView;
import io.lograft.model.Failure;
import io.lograft.model.TopicId;
import io.lograft.record.Murmur2;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;

/**
 * The lanes of one topic, and which of them a record takes: that of its key's hash, or, for records without a key, one
 * partition until it has had a batch's worth or is idle, then another. Immutable but for the topic's deletion, and
 * the partition that keyless records stick to, which threads may change at once without harm.
 */
public final class TopicLanes {
    private static final long SEQUENCES_TOGETHER = 1_000;

    private final TopicId id;
    private final List<PartitionLane> lanes;
    private final Failure stoppedBy;
    private volatile int sticky;
    /** The topic was seen deleted, which has closed these lanes. A restore brings it back with the same id. */
    private volatile boolean isGone;

    TopicLanes(TopicId id, List<PartitionLane> lanes, Failure stoppedBy) {
        this.id = id;
        this.stoppedBy = stoppedBy;
        this.lanes = List.copyOf(lanes);
        this.sticky = ThreadLocalRandom.current().nextInt(lanes.size());
    }

    /** False if the topic needs new lanes, because it was deleted since. */
    boolean serve(TopicId topic) {
        return id.equals(topic) && !isGone;
    }

    /** Takes note if the lane is one of these. */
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
     * Why a producer with a name must write nothing here: the topic was recreated, and records failed in the one
     * before. Null if that is not so.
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

    /** Where a keyless record of a named producer goes, each time that it is sent; neighbours go to one partition. */
    public PartitionLane laneOfSequence(long namedId, long sequence) {
        return lanes.get(Math.floorMod(namedId + sequence / SEQUENCES_TOGETHER, lanes.size()));
    }

    /** Where keyless records go now. */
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
