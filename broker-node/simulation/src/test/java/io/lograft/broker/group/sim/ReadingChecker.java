package io.lograft.broker.group.sim;

import io.lograft.broker.sim.world.Invariant;
import java.util.BitSet;
import java.util.HashMap;
import java.util.Map;

/**
 * What must hold for a group that reads what is written from now on: nothing is left out between its first offset in a
 * partition and its newest, whoever read what lies there. A member that is out of the group, and does not know yet, may read
 * what it likes, as it cannot commit any more.
 */
final class ReadingChecker {
    private static final int NOWHERE = -1;

    /** What of a partition members handed to their applications, and up to where all of it was, from the first offset on. */
    private static final class Progress {
        private final BitSet read = new BitSet();
        private int checked = NOWHERE;
    }

    private final Map<String, Progress> all = new HashMap<>();

    private Progress of(String groupId, int partition) {
        return all.computeIfAbsent(groupId + "/" + partition, key -> new Progress());
    }

    /** A member goes on where the group has committed. */
    void goesOn(String groupId, int partition, long offset) {
        Progress progress = of(groupId, partition);
        if (progress.checked == NOWHERE) {
            progress.checked = (int) offset;
        }
    }

    /** A member begins in a partition that was added since it reads the topic. */
    void beginsInNew(String member, int partition, long offset) {
        GroupChecker.that(
                Invariant.NOTHING_SKIPPED,
                offset == 0,
                member + " begins at " + offset + " of partition " + partition + ", which was added since it reads");
    }

    void read(String groupId, int partition, long from, long to) {
        of(groupId, partition).read.set((int) from, (int) to);
    }

    /** A member that began at {@code start} was told that its commit is durable. */
    void committed(String groupId, int partition, long start, long offset) {
        Progress progress = of(groupId, partition);
        if (progress.checked == NOWHERE) {
            progress.checked = (int) start;
        }
        int missing = progress.read.nextClearBit(progress.checked);
        GroupChecker.that(
                Invariant.NOTHING_SKIPPED,
                missing >= offset,
                groupId + " commits " + offset + " of partition " + partition + ", and nobody read " + missing);
        progress.checked = Math.max(progress.checked, (int) offset);
    }

    /** A member gives a partition up in order, so that the next one goes on where it is. */
    void givenUp(String member, String groupId, int partition) {
        GroupChecker.that(
                Invariant.NOTHING_SKIPPED,
                of(groupId, partition).checked != NOWHERE,
                member + " gives up partition " + partition + ", and nobody will know where " + groupId + " began");
    }
}
