package io.lograft.broker.queue.partition;

import io.lograft.broker.queue.DeadLetter;
import io.lograft.broker.queue.QueueDeliverySettings;
import io.lograft.broker.queue.QueueRecordBatchView;
import io.lograft.record.DecodedRecord;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.LongStream;

/**
 * Tracks a queue partition's failed records until they are in the dead-letter topic. A record is first assigned a
 * producer sequence number, which is persisted in the queue's state. It is then written to the topic in sequence order,
 * and finally persisted as done. A write that is repeated after a crash has the same sequence number, so the topic
 * deduplicates it.
 */
final class PendingDeadLetterTracker {
    private static final int LETTERS_BYTES_MAX = 256 << 10;

    private final QueuePartitionLogView log;
    private final QueueRecordStateTracker unfinished;
    private final QueueDirtyPageTracker changes;
    private final Supplier<QueueDeliverySettings> policy;

    /** The last sequence assigned in each unpersisted change, by change number. */
    private final NavigableMap<Long, Long> unstored = new TreeMap<>();

    long lastSequence;
    private long lastStoredSequence;

    /**
     * The target partition of the dead-letter topic, or -1. It is persisted, because only that partition can detect
     * duplicates.
     */
    int partition;

    /** Dead letters up to this sequence may be in the target partition already, also from a former leader. */
    private long lastSentSequence;

    /** The numbers of the changes that chose the partition, and that finished the last dead record. */
    private long chosenChange;

    private long finishedChange;

    /**
     * Records whose dead letters were too large. The next field holds those that are not to be retried now. Not
     * persisted.
     */
    private final Set<OpenQueueRecord> oversized = new HashSet<>();

    private final Set<OpenQueueRecord> deferred = new HashSet<>();

    /** The number of the change that last moved such letters behind the others. */
    private long movedChange;

    PendingDeadLetterTracker(
            QueuePartitionLogView log,
            QueueRecordStateTracker unfinished,
            QueueDirtyPageTracker changes,
            Supplier<QueueDeliverySettings> policy,
            QueueStateHeader head) {
        this.log = log;
        this.unfinished = unfinished;
        this.changes = changes;
        this.policy = policy;
        this.lastSequence = head.lastSequence();
        this.lastStoredSequence = lastSequence;
        this.lastSentSequence = lastSequence;
        this.partition = head.deadLetterPartition();
    }

    /**
     * Starts dead-lettering a record that is not leased. Without a dead-letter topic the record is finished at once.
     */
    void deadLetter(OpenQueueRecord record) {
        if (policy.get().deadLetterTopic().isEmpty()) {
            finishDead(record);
        } else if (record.offset < log.startOffset()) {
            unfinished.expire(record);
        } else {
            record.sequence = nextSequence(record);
            unfinished.giveBack(record);
        }
    }

    private long nextSequence(OpenQueueRecord record) {
        unstored.put(changes.current(), ++lastSequence);
        unfinished.noteChanged(record);
        return lastSequence;
    }

    private void finishDead(OpenQueueRecord record) {
        finishedChange = changes.current();
        unfinished.finishDead(record);
    }

    void noteStored() {
        while (!unstored.isEmpty() && changes.isStored(unstored.firstKey())) {
            lastStoredSequence = unstored.pollFirstEntry().getValue();
        }
    }

    /** The next letters to write: consecutive sequences. */
    List<DeadLetter> next(int countMax) {
        Collection<OpenQueueRecord> stored = unfinished.dyingUpTo(lastStoredSequence);
        // A later leader must not find a letter under a sequence that its topic has passed.
        while (!stored.isEmpty() && changes.isStored(movedChange)) {
            OpenQueueRecord first = stored.iterator().next();
            if (policy.get().deadLetterTopic().isEmpty()) {
                finishDead(first);
                continue;
            }
            if (deferred.contains(first)) {
                moveDeferredToEnd();
                break;
            }
            QueueRecordBatchView batch = log.batchAt(first.offset).orElse(null);
            if (batch == null) {
                break;
            }
            if (batch.contains(first.offset)) {
                return lettersFrom(first.sequence, countMax);
            }
            // Compaction has removed it, so there is nothing to write.
            finishDead(first);
        }
        return List.of();
    }

    private void moveDeferredToEnd() {
        Collection<OpenQueueRecord> dying = unfinished.dyingUpTo(Long.MAX_VALUE);
        List<OpenQueueRecord> inTheWay =
                dying.stream().takeWhile(deferred::contains).toList();
        if (inTheWay.size() < unfinished.records().count(OpenQueueRecord.State.DYING)) {
            inTheWay.forEach(record -> renumber(record.sequence));
            movedChange = changes.current();
        }
    }

    private List<DeadLetter> lettersFrom(long sequence, int countMax) {
        List<OpenQueueRecord> chosen = LongStream.rangeClosed(sequence, lastStoredSequence)
                .limit(countMax)
                .mapToObj(unfinished::dyingWith)
                .takeWhile(record -> record != null && !deferred.contains(record))
                .toList();
        Set<Long> offsets = chosen.stream().map(record -> record.offset).collect(Collectors.toSet());
        List<DeadLetter> letters = new ArrayList<>();
        QueueRecordBatchView batch = null;
        Map<Long, DecodedRecord> contents = Map.of();
        long bytes = 0;
        for (int i = 0; i < chosen.size() && bytes < LETTERS_BYTES_MAX; i++) {
            OpenQueueRecord record = chosen.get(i);
            if (batch == null || !batch.contains(record.offset)) {
                // Only neighbours go together, because scattered batches would each cost a read.
                boolean isNear =
                        batch == null || record.offset == batch.header().nextOffset();
                batch = isNear ? log.batchAt(record.offset).orElse(null) : null;
                if (batch == null || !batch.contains(record.offset)) {
                    break;
                }
                contents = batch.records(offsets);
            }
            Optional<DecodedRecord> content = Optional.ofNullable(contents.get(record.offset));
            letters.add(new DeadLetter(
                    record.sequence,
                    record.offset,
                    batch.header().leaderEpoch(),
                    record.attempts,
                    record.reason,
                    content));
            bytes += content.map(DecodedRecord::valueSizeBytes).orElse(0);
        }
        return letters;
    }

    /** See {@link QueuePartitionCore#routeDeadLetters}. */
    OptionalInt route(List<DeadLetter> letters, int source, int partitionCount) {
        int wanted = source % partitionCount;
        boolean exists = partition >= 0 && partition < partitionCount;
        if (partition != wanted && (!exists || letters.getFirst().sequence() > lastSentSequence)) {
            // A later leader would repeat the letters whose end is not stored, and must find their partition.
            if (!changes.isStored(finishedChange)) {
                return OptionalInt.empty();
            }
            partition = wanted;
            chosenChange = changes.current();
            changes.requestWrite();
        }
        if (!changes.isStored(chosenChange)) {
            return OptionalInt.empty();
        }
        lastSentSequence = Math.max(lastSentSequence, letters.getLast().sequence());
        return OptionalInt.of(partition);
    }

    void written(long lastWritten) {
        List.copyOf(unfinished.dyingUpTo(lastWritten)).forEach(this::finishDead);
    }

    /** Assigns a new sequence to a dead letter whose sequence the topic has skipped. */
    void renumber(long sequence) {
        OpenQueueRecord record = unfinished.dyingWith(sequence);
        if (record != null) {
            unfinished.renumber(record, nextSequence(record));
        }
    }

    void setAside(long sequence) {
        OpenQueueRecord record = unfinished.dyingWith(sequence);
        if (record != null) {
            oversized.add(record);
            deferred.add(record);
        }
    }

    boolean hasAnyAside() {
        oversized.removeIf(record -> record.state() != OpenQueueRecord.State.DYING);
        return !oversized.isEmpty();
    }

    void retryAll() {
        deferred.clear();
    }
}
