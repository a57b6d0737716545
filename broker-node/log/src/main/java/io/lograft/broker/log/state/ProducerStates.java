package io.lograft.broker.log.state;

import static io.lograft.broker.log.state.PartitionProducerStatus.NONE;

import io.lograft.model.ErrorCode;
import io.lograft.record.BatchHeader;
import io.lograft.record.NamedProducerId;
import io.lograft.record.SentSequences;
import io.lograft.record.TransactionMarker;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * The state of a partition's idempotent producers, like Kafka's ProducerStateManager: each producer's epoch and last
 * five batches, so that a retry is recognized (invariant R7). The state is derived from the log, except for the
 * append times, which are used only for expiry. Does no I/O. Owned by: partition loop.
 *
 * <p>An unknown producer's batch is accepted if it starts at sequence 0, or is the producer's oldest unacknowledged
 * batch. Any other batch might overtake a lost earlier one, so it gets UNKNOWN_PRODUCER, and the producer resends from
 * its oldest unacknowledged batch. That lets a producer continue after its state was dropped by
 * {@code producer.id.expiration.ms} or a topic deletion. Named producers, which use a fixed name to avoid duplicates
 * across their restarts, have different rules; see {@link NamedProducerSequenceChecker}.
 *
 * <p>Kafka accepts any sequence of an unknown producer at once. That lets a batch overtake a refused one, and the
 * refused batch is then dropped as a duplicate.
 *
 * <p>For a transactional producer the state also has the transaction number in its last commit or abort marker, and the
 * first offset of its open transaction. Markers in the log are applied unchecked, because the leader checked them
 * before appending. A producer with an open transaction never expires.
 */
public final class ProducerStates {
    /** The number of batches that a producer may have in flight and retry. */
    public static final int BATCHES_KEPT = 5;

    /** Beyond this many transactional producers, idle ones expire early. Flink takes a new one for each checkpoint. */
    static final int PRODUCERS_AIM = 100_000;

    /**
     * The least time that an idle transactional producer is kept, which is far longer than any request is in flight.
     */
    static final long SURPLUS_KEPT_MS = 600_000;

    /**
     * One appended batch of a producer, or in a snapshot a producer without one: then offset and sequences are -1.
     *
     * @param firstSequence as many below the last one as the batch has records before its last
     * @param namedFirst the whole sequence of the first record of a producer with a name, whose sequences may leave
     *     some out: then it is below {@code firstSequence}. The log does not tell it, so a replica that did not append
     *     the batch as leader, or was started since, has {@link #FIRST_UNKNOWN}
     * @param markerNumber in a snapshot, see {@link PartitionProducerStatus}
     * @param openOffset in a snapshot, see {@link PartitionProducerStatus}
     */
    public record Entry(
            long producerId,
            short epoch,
            int firstSequence,
            int lastSequence,
            long lastOffset,
            long appendedMs,
            long namedFirst,
            int markerNumber,
            long openOffset) {
        static final long FIRST_UNKNOWN = 0;

        /** Creates an entry from the fields that the log stores. */
        public static Entry fromLog(
                long producerId, short epoch, int firstSequence, int lastSequence, long lastOffset, long appendedMs) {
            return new Entry(
                    producerId,
                    epoch,
                    firstSequence,
                    lastSequence,
                    lastOffset,
                    appendedMs,
                    FIRST_UNKNOWN,
                    PartitionProducerStatus.NONE,
                    PartitionProducerStatus.NONE);
        }

        Entry with(long timeMs, int number, long firstOpenOffset) {
            return new Entry(
                    producerId,
                    epoch,
                    firstSequence,
                    lastSequence,
                    lastOffset,
                    timeMs,
                    namedFirst,
                    number,
                    firstOpenOffset);
        }

        public Entry withoutOpenTransaction() {
            return with(appendedMs, markerNumber, NONE);
        }

        public boolean hasBatch() {
            return lastOffset != NONE;
        }

        public boolean isOpen() {
            return openOffset != NONE;
        }

        public boolean isTransactional() {
            return isOpen() || markerNumber != NONE;
        }

        int lastOffsetDelta() {
            return distance(firstSequence, lastSequence);
        }

        /** The sequence of a named producer's first record, or {@link #FIRST_UNKNOWN}. */
        long firstNamedSequence() {
            return lastOffsetDelta() == 0 ? lastNamedSequence() : namedFirst;
        }

        long lastNamedSequence() {
            return NamedProducerId.sequence(epoch, lastSequence);
        }

        public long firstOffset() {
            return lastOffset - lastOffsetDelta();
        }
    }

    /** Tables do not shrink by themselves, so they are rebuilt when they had this many times the producers. */
    private static final int SHRINK_FACTOR = 8;

    private Map<Long, CachedProducerState> producers = new HashMap<>();
    // Each producer is once in one of the three queues.
    private final ProducerExpiryQueue plainExpiry = new ProducerExpiryQueue();
    private final ProducerExpiryQueue transactionalExpiry = new ProducerExpiryQueue();
    private final ProducerExpiryQueue namedExpiry = new ProducerExpiryQueue();
    private int peakCount;

    private final SkippedSequenceTracker skipped = new SkippedSequenceTracker();
    private final UnstableTransactions unstable = new UnstableTransactions();
    private boolean hasTransactions;

    /** The states from a snapshot; entries of one producer come in the order of their offsets. */
    public static ProducerStates of(List<Entry> entries) {
        ProducerStates states = new ProducerStates();
        entries.forEach(states::restore);
        return states;
    }

    /** {@link #check(BatchHeader, SentSequences)} of a batch that came without further sequences. */
    public SequenceCheckResult check(BatchHeader batch) {
        return check(batch, SentSequences.NONE);
    }

    /** Whether the batch may be appended, is in the log, or must be refused. */
    public SequenceCheckResult check(BatchHeader batch, SentSequences sent) {
        return check(batch, sent, 0);
    }

    /**
     * Checks a batch's sequences, ignoring the producer's batches below {@code fromOffset} unless it is a named
     * producer.
     */
    public SequenceCheckResult check(BatchHeader batch, SentSequences sent, long fromOffset) {
        if (!batch.hasProducer() || batch.isControl()) {
            return SequenceCheckResult.NEW;
        }
        CachedProducerState known = producers.get(batch.producerId());
        if (NamedProducerId.isNamed(batch.producerId())) {
            // A user's producer continues the sequences written under its name alone: before the cluster kept users
            // apart, or before the client authenticated.
            CachedProducerState named = known == null && sent.idOfName() != 0 ? producers.get(sent.idOfName()) : known;
            return NamedProducerSequenceChecker.check(
                    named == null || named.batches.isEmpty() ? null : named.batches, skipped, batch, sent);
        }
        if (known == null) {
            return checkFirst(batch, sent);
        }
        if (batch.producerEpoch() < known.epoch) {
            return refused(ErrorCode.PRODUCER_FENCED, batch, "its epoch is " + known.epoch);
        }
        if (known.isOpen() && !batch.isTransactional()) {
            return refused(
                    ErrorCode.INVALID_REQUEST,
                    batch,
                    "the batch is not transactional, but a transaction is open since offset " + known.openOffset);
        }
        if (batch.producerEpoch() > known.epoch) {
            boolean isOutdated = fromOffset > 0 && known.lastOffset() < fromOffset;
            return batch.baseSequence() == 0 || isOutdated
                    ? checkFirst(batch, sent)
                    : refused(ErrorCode.OUT_OF_ORDER_SEQUENCE, batch, "a new epoch starts at sequence 0");
        }
        boolean hasBatch = !known.batches.isEmpty() && known.lastOffset() >= fromOffset;
        return hasBatch ? checkSameEpoch(known.batches, batch, fromOffset) : checkFirst(batch, sent);
    }

    /** Checks the batch of a producer that has no known batch, at most a marker. */
    private static SequenceCheckResult checkFirst(BatchHeader batch, SentSequences sent) {
        if (batch.baseSequence() == 0) {
            return SequenceCheckResult.NEW;
        }
        if (sent.hasEpochPerTransaction()) {
            // The transaction's first batches are missing, and it would commit without them.
            return refused(ErrorCode.OUT_OF_ORDER_SEQUENCE, batch, "a transaction starts at sequence 0");
        }
        return sent.isOldestPending()
                ? SequenceCheckResult.NEW
                : refused(
                        ErrorCode.UNKNOWN_PRODUCER,
                        batch,
                        "it is unknown here; send again from the oldest unacknowledged batch");
    }

    private static SequenceCheckResult checkSameEpoch(Deque<Entry> known, BatchHeader batch, long fromOffset) {
        for (Entry entry : known) {
            if (entry.lastOffset() >= fromOffset
                    && entry.firstSequence() == batch.baseSequence()
                    && entry.lastSequence() == batch.lastSequence()) {
                return new SequenceCheckResult.Duplicate(entry.firstOffset(), entry.lastOffset());
            }
        }
        int expected = next(known.getLast().lastSequence());
        if (batch.baseSequence() == expected) {
            return SequenceCheckResult.NEW;
        }
        boolean isOld = isBefore(batch.baseSequence(), expected) && isBefore(batch.lastSequence(), expected);
        return isOld
                ? refused(ErrorCode.DUPLICATE_SEQUENCE, batch, "the next sequence is " + expected)
                : refused(ErrorCode.OUT_OF_ORDER_SEQUENCE, batch, "the next sequence is " + expected);
    }

    static SequenceCheckResult.Refused refused(ErrorCode error, BatchHeader batch, String why) {
        return new SequenceCheckResult.Refused(
                error,
                "producer " + batch.producerId() + " epoch " + batch.producerEpoch() + " sequences "
                        + batch.baseSequence() + " to " + batch.lastSequence() + ": " + why);
    }

    /** Records a batch that is in the log at its final offset; the leader has checked it. Not for markers. */
    public void appended(BatchHeader batch, long nowMs) {
        skipped.seen(batch);
        if (!batch.hasProducer() || batch.isControl()) {
            return;
        }
        CachedProducerState producer = touch(batch.producerId(), batch.maxTimestampMs(), nowMs);
        Entry previous = producer.batches.peekLast();
        producer.add(Entry.fromLog(
                batch.producerId(),
                batch.producerEpoch(),
                batch.baseSequence(),
                batch.lastSequence(),
                batch.lastOffset(),
                nowMs));
        if (batch.lastOffsetDelta() == 0) {
            noteGap(producer, previous);
        }
        if (batch.isTransactional() && !producer.isOpen()) {
            open(producer, batch.baseOffset(), nowMs);
        }
        queueIfNew(producer);
    }

    /** Records the gap before the producer's newest batch, once the first sequence of that batch is known. */
    private void noteGap(CachedProducerState producer, Entry previous) {
        if (previous != null && producer.hasLastingName()) {
            skipped.appended(previous, producer.batches.getLast());
        }
    }

    /**
     * Records the control batch at this position, which is in the log at its final offset. Returns the transaction that
     * it aborts, if the log has seen a batch of it.
     */
    public Optional<AbortedTransaction> controlAppended(ByteBuffer batches, int position, long nowMs) {
        BatchHeader batch = BatchHeader.read(batches, position);
        skipped.seen(batch);
        return TransactionMarker.read(batches, position).flatMap(marker -> ended(marker, batch, nowMs));
    }

    private Optional<AbortedTransaction> ended(TransactionMarker marker, BatchHeader batch, long nowMs) {
        CachedProducerState producer = touch(marker.producerId(), batch.maxTimestampMs(), nowMs);
        hasTransactions = true;
        producer.markerNumber = marker.number();
        if (marker.producerEpoch() > producer.epoch) {
            producer.enter(marker.producerEpoch());
        }
        queueIfNew(producer);
        if (!producer.isOpen()) {
            return Optional.empty();
        }
        long firstOffset = producer.openOffset;
        producer.openOffset = NONE;
        producer.openedMs = NONE;
        unstable.ended(firstOffset, batch.baseOffset());
        return marker.outcome() == TransactionMarker.Outcome.COMMIT
                ? Optional.empty()
                : Optional.of(new AbortedTransaction(
                        producer.id, firstOffset, batch.baseOffset(), unstable.firstOpenOffset(batch.nextOffset())));
    }

    private CachedProducerState touch(long producerId, long timestampMs, long nowMs) {
        CachedProducerState producer = producers.computeIfAbsent(producerId, CachedProducerState::new);
        producer.timestampMs = timestampMs;
        producer.appendedMs = nowMs;
        return producer;
    }

    private void queueIfNew(CachedProducerState producer) {
        if (producer.queue == null) {
            queue(producer);
        }
    }

    private void queue(CachedProducerState producer) {
        if (producer.hasLastingName()) {
            namedExpiry.add(producer);
        } else {
            (producer.isTransactional() ? transactionalExpiry : plainExpiry).add(producer);
        }
    }

    private void open(CachedProducerState producer, long firstOffset, long nowMs) {
        hasTransactions = true;
        producer.openOffset = firstOffset;
        producer.openedMs = nowMs;
        unstable.opened(producer);
    }

    /**
     * Records the first sequence number of the batch appended last, which the log does not store. Does nothing unless
     * the batch is from a named producer, one that deduplicates across its own restarts.
     */
    public void noteFirst(BatchHeader batch, SentSequences sent) {
        if (batch.isControl() || !NamedProducerId.isNamed(batch.producerId())) {
            return;
        }
        CachedProducerState producer = producers.get(batch.producerId());
        Deque<Entry> known = producer.batches;
        Entry last = known.removeLast();
        Entry previous = known.peekLast();
        long first = sent.first() == 0
                ? NamedProducerId.sequence(batch.producerEpoch(), batch.baseSequence())
                : sent.first();
        known.addLast(new Entry(
                last.producerId(),
                last.epoch(),
                last.firstSequence(),
                last.lastSequence(),
                last.lastOffset(),
                last.appendedMs(),
                first,
                NONE,
                NONE));
        if (batch.lastOffsetDelta() > 0) {
            noteGap(producer, previous);
        }
    }

    /** Restores an entry of a snapshot; those of one producer come in the order of their offsets. */
    public void restore(Entry entry) {
        CachedProducerState producer = touch(entry.producerId(), entry.appendedMs(), entry.appendedMs());
        if (entry.hasBatch()) {
            producer.add(entry);
        } else {
            producer.enter(entry.epoch());
        }
        producer.markerNumber = entry.markerNumber();
        hasTransactions |= entry.isTransactional();
        if (entry.isOpen() && !producer.isOpen() && entry.lastOffset() >= entry.openOffset()) {
            open(producer, entry.openOffset(), entry.appendedMs());
        }
        queueIfNew(producer);
    }

    /**
     * Forgets the producers that appended nothing since, unless they have an open transaction. Looks at a producer once
     * in each period of expiry, not at each call.
     */
    public void expire(long beforeMs) {
        expireUnnamed(beforeMs);
        expire(namedExpiry, beforeMs, 0);
    }

    /** Returns a time within which neither {@link #expireSurplus} nor an expiry after {@code expiryMs} forgets a producer. */
    public long msUntilExpiry(long expiryMs, long nowMs) {
        if (transactionalExpiry.size() > PRODUCERS_AIM) {
            return 0;
        }
        long oldestMs =
                Math.min(Math.min(plainExpiry.oldestMs(), transactionalExpiry.oldestMs()), namedExpiry.oldestMs());
        return expiryMs - (nowMs - Math.min(oldestMs, nowMs));
    }

    /**
     * Expires producers that have been idle since before this time, except named ones, which may resend after a
     * restart.
     */
    public void expireUnnamed(long beforeMs) {
        expire(plainExpiry, beforeMs, 0);
        expire(transactionalExpiry, beforeMs, 0);
    }

    /**
     * Evicts the oldest {@code 1/parts} of the larger queue of unnamed producers, however recent. Open transactions
     * stay.
     */
    public void dropOldestUnnamed(int parts) {
        dropOldest(plainExpiry.size() >= transactionalExpiry.size() ? plainExpiry : transactionalExpiry, parts);
    }

    public void dropOldestNamed(int parts) {
        dropOldest(namedExpiry, parts);
    }

    private void dropOldest(ProducerExpiryQueue queue, int parts) {
        expire(queue, Long.MAX_VALUE, queue.size() - Math.ceilDiv(queue.size(), parts));
    }

    /** Forgets a producer, unless it has an open transaction. */
    public void expireNow(long producerId) {
        CachedProducerState producer = producers.get(producerId);
        if (producer != null && !producer.isOpen()) {
            remove(producer);
            producer.queue.remove(producer);
        }
    }

    /** Forgets the producers that later states of the same log have expired. Open transactions stay. */
    public void expireUnknownTo(ProducerStates later) {
        producers.keySet().stream().filter(id -> !later.knows(id)).toList().forEach(this::expireNow);
    }

    /** Returns the time of the last append, by id, of each producer that may have a batch or marker from an offset on. */
    public Map<Long, Long> appendTimesFrom(long offset) {
        return producers.values().stream()
                .filter(producer -> producer.isTransactional() || producer.lastOffset() >= offset)
                .collect(Collectors.toMap(producer -> producer.id, producer -> producer.appendedMs));
    }

    /** How many producers have a lasting name. */
    public int namedCount() {
        return namedExpiry.size();
    }

    /**
     * Forgets the transactional producers that have been idle longest, down to {@link #PRODUCERS_AIM}. They have no
     * batch to retry, and their coordinator still fences them.
     */
    public void expireSurplus(long nowMs) {
        expire(transactionalExpiry, nowMs - SURPLUS_KEPT_MS, PRODUCERS_AIM);
    }

    private void expire(ProducerExpiryQueue queue, long beforeMs, int keptCount) {
        peakCount = Math.max(peakCount, count());
        queue.expire(beforeMs, keptCount, this::remove, this::queue);
        if (count() < peakCount / SHRINK_FACTOR) {
            peakCount = count();
            producers = new HashMap<>(producers);
            skipped.trimToSize();
            List.of(plainExpiry, transactionalExpiry, namedExpiry).forEach(ProducerExpiryQueue::trimToSize);
        }
    }

    private void remove(CachedProducerState producer) {
        producers.remove(producer.id);
        skipped.forget(producer.id);
    }

    /** Returns the number of named producers whose skipped sequences are remembered. */
    public int gapListCount() {
        return skipped.count();
    }

    /** Frees the memory of the skipped sequences. A late record may then count as a duplicate without an offset. */
    public void forgetGaps() {
        skipped.clear();
    }

    /** The last batch of a producer; empty where none is known. */
    public Optional<Entry> lastOf(long producerId) {
        return Optional.ofNullable(producers.get(producerId)).map(producer -> producer.batches.peekLast());
    }

    public PartitionProducerStatus status(long producerId) {
        CachedProducerState producer = producers.get(producerId);
        return producer == null ? PartitionProducerStatus.unknown(producerId) : producer.status();
    }

    public List<PartitionProducerStatus> statuses() {
        return producers.values().stream().map(CachedProducerState::status).toList();
    }

    /** The producers with an open transaction, the oldest transaction first. */
    public List<PartitionProducerStatus> openTransactions() {
        return hasTransactions
                ? unstable.open().stream().map(CachedProducerState::status).toList()
                : List.of();
    }

    /** Returns false if none of the tracked producers has ever been transactional. */
    public boolean hasTransactions() {
        return hasTransactions;
    }

    /**
     * The offset below which every transaction has its marker below the high watermark; at most the high watermark.
     * Forgets those transactions, so a lower high watermark afterwards does not bring them back.
     */
    public long lastStableOffset(long highWatermark) {
        return unstable.stabilize(highWatermark);
    }

    /** Closes the open transactions without an outcome, because their markers may be unreadable. */
    public void forgetOpenTransactions() {
        unstable.open().forEach(producer -> {
            producer.openOffset = NONE;
            producer.openedMs = NONE;
        });
        unstable.open().clear();
    }

    /** Adds the unstable transactions that other states have seen ending below the offset at which these were loaded. */
    public void addEndedBelow(ProducerStates other, long offset) {
        unstable.addEndedBelow(other.unstable, offset);
    }

    /** Keeps the last stable offset at {@code fromOffset} until the high watermark has reached the log's present end. */
    public void keepUnstable(long fromOffset, long logEndOffset) {
        unstable.mayHaveEnded(fromOffset, logEndOffset - 1);
    }

    /** Takes from other states which transactions have ended, below an offset, and are not stable yet. */
    public void takeEndedTransactions(ProducerStates other, long endOffset) {
        unstable.takeEnded(other.unstable, endOffset);
    }

    /**
     * The entries for a log that has none of the earlier batches. A transaction opens there with its next batch, if it
     * has one: compaction may have removed the marker of one that has none.
     */
    public static List<Entry> withoutOpenTransactions(List<Entry> entries) {
        return entries.stream().map(Entry::withoutOpenTransaction).toList();
    }

    /**
     * Returns at most {@code countMax} entries, preferring the most recently active producers. Each producer is kept or
     * dropped as a whole.
     */
    public static List<Entry> newest(List<Entry> entries, int countMax) {
        if (entries.size() <= countMax) {
            return entries;
        }
        List<List<Entry>> byProducer = new ArrayList<>(entries.stream()
                .collect(Collectors.groupingBy(Entry::producerId))
                .values());
        byProducer.sort(Comparator.comparingLong(own -> own.getLast().appendedMs()));
        List<Entry> kept = new ArrayList<>();
        for (List<Entry> own : byProducer.reversed()) {
            if (kept.size() + own.size() > countMax) {
                break;
            }
            kept.addAll(own);
        }
        return kept;
    }

    public boolean knows(long producerId) {
        return producers.containsKey(producerId);
    }

    public int count() {
        return producers.size();
    }

    /** Returns all entries, with each producer's oldest batch first. */
    public List<Entry> entries() {
        List<Entry> entries = new ArrayList<>();
        producers.values().forEach(producer -> producer.addEntries(entries));
        return entries;
    }

    /**
     * Returns the batches and markers that compaction must keep below the offset, given that the log may be truncated
     * at or above that offset.
     */
    public BatchesKeptForProducerState neededBelow(long offset) {
        return new BatchesKeptForProducerState(producers.values(), offset);
    }

    /**
     * Returns the producer states as of an offset. If all of a producer's cached batches come later, its state is
     * derived from the sequence before them. Must not be used if {@link #hasTransactions}, because the last marker at
     * that offset is unknown.
     */
    public List<Entry> entriesBelow(long offset) {
        List<Entry> below = new ArrayList<>();
        for (CachedProducerState producer : producers.values()) {
            Deque<Entry> known = producer.batches;
            Entry oldest = known.getFirst();
            if (oldest.lastOffset() < offset) {
                known.stream().filter(entry -> entry.lastOffset() < offset).forEach(below::add);
            } else if (oldest.firstSequence() > 0 && offset > 0 && !NamedProducerId.isNamed(oldest.producerId())) {
                int before = oldest.firstSequence() - 1;
                below.add(Entry.fromLog(
                        oldest.producerId(), oldest.epoch(), before, before, offset - 1, oldest.appendedMs()));
            }
        }
        return below;
    }

    /** The sequence after this one; they wrap from the greatest int to 0. */
    private static int next(int sequence) {
        return (sequence + 1) & Integer.MAX_VALUE;
    }

    private static int distance(int from, int to) {
        return (to - from) & Integer.MAX_VALUE;
    }

    /**
     * Returns true if {@code sequence} precedes {@code other} by at most half the range of sequence numbers, allowing
     * for wraparound.
     */
    private static boolean isBefore(int sequence, int other) {
        int ahead = distance(sequence, other);
        return ahead != 0 && ahead <= Integer.MAX_VALUE / 2;
    }
}
