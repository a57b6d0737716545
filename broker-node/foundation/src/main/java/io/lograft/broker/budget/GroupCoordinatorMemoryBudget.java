package io.lograft.broker.budget;

import io.lograft.broker.usage.ClientUsageKey;
import io.lograft.model.Failure;
import java.util.concurrent.atomic.AtomicLong;

/** Limits the heap memory used by all groups that a broker coordinates. Thread-safe. */
public final class GroupCoordinatorMemoryBudget {
    private static final int HEAP_PARTS = 8;
    /** Existing groups must keep working when a full broker takes over those of another. */
    private static final int GROWTH_FACTOR = 2;

    private final long bytesMax;
    private final AtomicLong bytes = new AtomicLong();
    private final LimitRejectionCounter refusals = new LimitRejectionCounter();

    public GroupCoordinatorMemoryBudget(long bytesMax) {
        this.bytesMax = bytesMax;
    }

    public static GroupCoordinatorMemoryBudget unlimited() {
        return new GroupCoordinatorMemoryBudget(Long.MAX_VALUE);
    }

    public static long bytesOfHeap(long heapBytes) {
        return heapBytes / HEAP_PARTS;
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
        return bytes() < bytesMax;
    }

    public boolean letsGroupsGrow() {
        return bytes() / GROWTH_FACTOR < bytesMax;
    }

    /** Counts a refusal, and returns its failure. */
    public Failure refuse(String groupId) {
        return refusals.refuse(
                BrokerOverloadLimit.GROUP_STATE,
                "the groups at this broker take " + bytes() + " bytes, so group '" + ClientUsageKey.shortened(groupId)
                        + "' cannot be created or grow; delete unused groups, or lower offsets.retention.minutes");
    }
}
