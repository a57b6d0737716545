package io.lograft.broker.group.sim;

import io.lograft.client.core.fetch.LogStartOrEnd;
import io.lograft.client.core.fetch.SeekTarget;
import io.lograft.client.core.group.GroupMemberDriver;
import io.lograft.client.core.group.OffsetCommitEntry;
import io.lograft.client.core.group.PendingAssignmentTracker;
import io.lograft.model.Failure;
import io.lograft.model.PartitionId;
import io.lograft.model.TopicPartition;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.function.Predicate;

/**
 * The thread of an application that polls a consumer with offset reset "latest", and what the consumer does there: takes
 * partitions in and gives them up between polls, reads, and commits now and then.
 */
final class SimApplication {
    private static final long UNKNOWN = -1;
    private static final int COMMIT_MS = 5_000;

    /** One partition being read. */
    private static final class Reading {
        private long start = UNKNOWN;
        private long position = UNKNOWN;

        private void beginAt(long offset) {
            start = offset;
            position = offset;
        }
    }

    private final SimProcess process;
    private final String groupId;
    private final GroupMemberDriver member;
    /** True for a partition that was added since this member reads the topic. */
    private final Predicate<PartitionId> isAdded;

    private final Map<PartitionId, Reading> readings = new TreeMap<>();
    private final Map<PartitionId, Long> committed = new HashMap<>();
    /** It commits every position, as a consumer does by itself; else only where it got a record. */
    private final boolean commitsAll;

    private final ArrayDeque<Runnable> steps = new ArrayDeque<>();
    /** It waits for a commit, and does nothing else. */
    private boolean isWaiting;

    private long commitDueMs;

    SimApplication(SimProcess process, String groupId, GroupMemberDriver member, Predicate<PartitionId> isAdded) {
        this.process = process;
        this.groupId = groupId;
        this.member = member;
        this.isAdded = isAdded;
        this.commitsAll = process.world().chance(0.5);
    }

    void start() {
        process.after(process.world().between(10, 400), () -> {
            poll();
            start();
        });
    }

    private void poll() {
        while (!isWaiting && !steps.isEmpty()) {
            steps.poll().run();
        }
        if (isWaiting) {
            return;
        }
        readings.forEach((partition, reading) -> {
            if (reading.position != UNKNOWN) {
                long end = process.records().end(partition.partition());
                long next = Math.min(end, reading.position + process.world().between(0, 20));
                process.reading().read(groupId, partition.partition(), reading.position, next);
                reading.position = next;
            }
        });
        if (process.world().nowMs() >= commitDueMs) {
            commitDueMs = process.world().nowMs() + process.world().between(200, 3_000);
            commit(readings.keySet(), failure -> {});
        }
    }

    // ---- partitions that come

    void assign(Map<TopicPartition, PendingAssignmentTracker.Start> partitions) {
        steps.add(() -> partitions.values().forEach(this::begin));
    }

    private void begin(PendingAssignmentTracker.Start start) {
        Reading reading = new Reading();
        readings.put(start.id(), reading);
        if (start.committed() != null) {
            reading.beginAt(start.committed().offset());
            process.reading().goesOn(groupId, start.id().partition(), reading.start);
            return;
        }
        LongConsumer found = member.awaitStart(start.id());
        SeekTarget place = process.mutation() == GroupMutation.NEW_PARTITIONS_FROM_THEIR_END
                ? SeekTarget.at(LogStartOrEnd.LATEST)
                : start.fromNowOn();
        boolean isSlow = process.world().chance(0.1);
        process.after(process.world().between(1, isSlow ? 4_000 : 50), () -> {
            long offset = process.records().find(start.id().partition(), place);
            steps.add(() -> {
                if (readings.get(start.id()) == reading) {
                    reading.beginAt(offset);
                    if (isAdded.test(start.id())) {
                        process.reading().beginsInNew(process.name(), start.id().partition(), offset);
                    }
                }
            });
            // It begins there all the same, whoever reads it next.
            process.after(process.world().between(0, 5), () -> found.accept(offset));
        });
    }

    // ---- partitions that go

    /** Stops reading these after a commit; {@code then} gets those that it read, or none if the commit failed. */
    void revoke(Set<PartitionId> partitions, Consumer<Set<PartitionId>> then) {
        steps.add(() -> giveUp(partitions, then));
    }

    /** The application closes the consumer. */
    void revokeAll(Consumer<Set<PartitionId>> then) {
        steps.add(() -> giveUp(new TreeSet<>(readings.keySet()), then));
    }

    private void giveUp(Set<PartitionId> partitions, Consumer<Set<PartitionId>> then) {
        isWaiting = true;
        commit(partitions, failure -> {
            isWaiting = false;
            Set<PartitionId> read = new TreeSet<>(partitions);
            read.retainAll(readings.keySet());
            readings.keySet().removeAll(partitions);
            committed.keySet().removeAll(partitions);
            then.accept(failure == null ? read : Set.of());
        });
    }

    /** Others may read these already. */
    void lose(Set<PartitionId> partitions, Runnable then) {
        steps.add(() -> {
            readings.keySet().removeAll(partitions);
            committed.keySet().removeAll(partitions);
            then.run();
        });
    }

    // ---- commits

    private void commit(Set<PartitionId> partitions, Consumer<Failure> done) {
        Map<PartitionId, OffsetCommitEntry> points = new TreeMap<>();
        partitions.forEach(partition -> {
            Reading reading = readings.get(partition);
            if (reading != null
                    && reading.position != UNKNOWN
                    && (commitsAll || reading.position > reading.start)
                    && reading.position != committed.getOrDefault(partition, UNKNOWN)) {
                points.put(partition, new OffsetCommitEntry(reading.position, 0, "", false));
            }
        });
        if (points.isEmpty()) {
            done.accept(null);
            return;
        }
        member.commit(points, COMMIT_MS, failure -> {
            if (failure == null) {
                points.forEach((partition, point) -> committed.put(partition, point.offset()));
            }
            done.accept(failure);
        });
    }

    // ---- looking at it

    /** Where it began to read what it commits now. */
    long startOf(PartitionId partition, long committedOffset) {
        Reading reading = readings.get(partition);
        return reading == null || reading.start == UNKNOWN ? committedOffset : Math.min(reading.start, committedOffset);
    }

    boolean hasSteps() {
        return !steps.isEmpty();
    }

    boolean isReady() {
        return steps.isEmpty()
                && !isWaiting
                && readings.values().stream().noneMatch(reading -> reading.position == UNKNOWN);
    }

    Set<Integer> partitions() {
        Set<Integer> numbers = new TreeSet<>();
        readings.keySet().forEach(partition -> numbers.add(partition.partition()));
        return numbers;
    }
}
