package io.lograft.broker.queue.redrive;

import io.lograft.broker.queue.ParsedDeadLetter;
import io.lograft.model.ErrorCode;
import io.lograft.model.PartitionId;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Redrives the dead letters that a user has selected by offset: offers their original records to the consumers of the
 * queue again. It first reads all selected dead letters, so that a wrong offset changes nothing, and then passes each
 * to its source partition.
 *
 * <p>The queue's redrive position in the dead-letter topic does not advance, because the unselected dead letters are
 * still pending. Instead each source partition persists which dead letters were selected, together with the records
 * that it offers again. So the call can be retried after any failure, and a later {@link DeadLetterRedrive} skips these
 * dead letters.
 */
public final class SelectiveRedriveProcedure implements RedriveProcedure {
    /** The most dead letters in one call. */
    public static final int LETTERS_MAX = 256;

    private final TreeMap<PartitionId, NavigableSet<Long>> unread = new TreeMap<>();
    private final Map<PartitionId, Long> oldestOffsets = new HashMap<>();
    private final SortedMap<PartitionId, List<ParsedDeadLetter>> fresh = new TreeMap<>();
    private final Deque<RedriveStep> offers = new ArrayDeque<>();
    private RedriveEvent.Positions positions;
    private long offered;
    private long skipped;
    private long goneCount;
    private long postponed;

    /** Takes the offsets of the dead letters, at least one for each partition. */
    public SelectiveRedriveProcedure(Map<PartitionId, Set<Long>> chosen) {
        chosen.forEach((partition, offsets) -> unread.put(partition, new TreeSet<>(offsets)));
    }

    @Override
    public RedriveStep begin() {
        return new RedriveStep.LoadPositions();
    }

    @Override
    public RedriveStep on(RedriveEvent event, long nowMs) {
        return switch (event) {
            case RedriveEvent.Positions loaded -> {
                positions = loaded;
                yield read();
            }
            case RedriveEvent.DeadLettersRead read -> take(read);
            case RedriveEvent.Topics found -> {
                fresh.forEach((partition, letters) -> plan(partition, letters, found.topics()));
                yield offer();
            }
            case RedriveEvent.Offered result -> {
                offered += result.offered();
                skipped += result.skipped();
                yield result.failure().map(this::fail).orElseGet(this::offer);
            }
            case RedriveEvent.Failed failed -> fail(failed);
            case RedriveEvent.Stored stored -> throw new IllegalStateException("no position was to be stored");
        };
    }

    /** A partition's first read begins at its log start, to learn which letters are deleted. */
    private RedriveStep read() {
        if (unread.isEmpty()) {
            return new RedriveStep.FindTopics();
        }
        PartitionId partition = unread.firstKey();
        NavigableSet<Long> offsets = unread.get(partition);
        long from = oldestOffsets.containsKey(partition) ? offsets.first() : 0;
        long last = offsets.floor(offsets.first() + LETTERS_MAX - 1);
        return new RedriveStep.Read(partition, Optional.empty(), from, last + 1);
    }

    private RedriveStep take(RedriveEvent.DeadLettersRead read) {
        PartitionId partition = unread.firstKey();
        NavigableSet<Long> offsets = unread.get(partition);
        long sought = offsets.first();
        boolean beganAtSought = oldestOffsets.containsKey(partition);
        oldestOffsets.putIfAbsent(
                partition,
                (read.letters().isEmpty()
                                ? read.next()
                                : read.letters().getFirst().position())
                        .offset());
        for (ParsedDeadLetter letter : read.letters()) {
            if (offsets.remove(letter.position().offset()) && !positions.havePassed(partition, letter.position())) {
                fresh.computeIfAbsent(partition, first -> new ArrayList<>()).add(letter);
            }
        }
        if (beganAtSought && offsets.contains(sought)) {
            return fail(new RedriveEvent.Failed(
                    ErrorCode.INVALID_REQUEST,
                    "the queue has no dead letter at offset " + sought + " of partition " + partition.partition()
                            + ", so none was redriven"));
        }
        if (offsets.isEmpty()) {
            unread.remove(partition);
        }
        return read();
    }

    private void plan(PartitionId partition, List<ParsedDeadLetter> letters, DeadLetterSourceResolver topics) {
        SortedMap<PartitionId, List<ParsedDeadLetter>> bySource = new TreeMap<>();
        for (ParsedDeadLetter letter : letters) {
            DeadLetterSourceResolver.Source source = topics.of(letter).orElse(null);
            if (source == null || letter.partition() >= source.partitionCount()) {
                goneCount++;
            } else if (source.isDeleted()) {
                postponed++;
            } else {
                bySource.computeIfAbsent(new PartitionId(source.id(), letter.partition()), first -> new ArrayList<>())
                        .add(letter);
            }
        }
        if (!bySource.isEmpty()) {
            offers.add(new RedriveStep.OfferChosen(partition, bySource, oldestOffsets.get(partition)));
        }
    }

    private RedriveStep offer() {
        return offers.isEmpty()
                ? new RedriveStep.Finish(
                        new RedriveOutcome(Optional.empty(), Optional.empty(), offered, skipped + goneCount, postponed))
                : offers.remove();
    }

    /** The letters without a partition are left out of the counts, because the next call finds them again. */
    private RedriveStep fail(RedriveEvent.Failed failure) {
        return new RedriveStep.Finish(new RedriveOutcome(Optional.of(failure), Optional.empty(), offered, skipped, 0));
    }
}
