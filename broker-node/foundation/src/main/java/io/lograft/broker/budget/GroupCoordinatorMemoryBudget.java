package io.lograft.broker.budget;

import io.lograft.broker.usage.ClientUsageKey;
import io.lograft.model.Failure;
import java.util.concurrent.atomic.AtomicLong;

/** Limits the heap memory used by all groups that a broker coordinates. Thread-safe. */
public final class GroupCoordinatorMemoryBudget {

    /** Existing groups must keep working when a full broker takes over those of another. */
    private static final int GROWTH_FACTOR = 2;

    private final long bytesMax;
    private final HeapAccount heap;
    private final AtomicLong bytes = new AtomicLong();
    private final LimitRejectionCounter refusals = new LimitRejectionCounter();

    public GroupCoordinatorMemoryBudget(long bytesMax, HeapAccount heap) {
        this.bytesMax = bytesMax;
        this.heap = heap;
        heap.count(bytes::get);
    }

    public static GroupCoordinatorMemoryBudget unlimited() {
        return new GroupCoordinatorMemoryBudget(Long.MAX_VALUE, HeapAccount.NONE);
    }

    public long bytes() {
        return bytes.get();
    }

    public long bytesMax() {
        return bytesMax;
    }

    public LimitRejectionCounter refusals() {
        return refusals;
    }

    /** Adds to the used memory. A negative value releases memory. */
    public void add(long moreBytes) {
        bytes.addAndGet(moreBytes);
    }

    public boolean takesNewGroups() {
        return bytes() < bytesMax && heap.takesNewState();
    }

    /**
     * Returns how much a shard of this size should free, in proportion to the other shards. They aim at nine tenths of
     * the limit, so that new groups find room between two checks.
     */
    public long excessOf(long shardBytes) {
        long usedBytes = bytes();
        long excessBytes = usedBytes - (bytesMax - bytesMax / 10);
        return excessBytes <= 0 ? 0 : (long) Math.ceil((double) excessBytes * shardBytes / usedBytes);
    }

    public boolean letsGroupsGrow() {
        return bytes() / GROWTH_FACTOR < bytesMax && heap.takesNewSessions();
    }

    /** Counts a refusal, and returns its failure. */
    public Failure refuse(String groupId) {
        return refusals.refuse(
                bytes() < bytesMax ? OverloadLimitName.HEAP : OverloadLimitName.GROUP_STATE,
                "the groups at this broker take " + bytes() + " bytes, so group '" + ClientUsageKey.shortened(groupId)
                        + "' cannot be created or grow; delete unused groups, or lower offsets.retention.minutes");
    }
}
