package io.lograft.broker.queue.redrive;

import io.lograft.broker.access.RequestFailedException;
import io.lograft.broker.queue.DeadLetterPosition;
import io.lograft.broker.queue.ParsedDeadLetter;
import io.lograft.model.ErrorCode;
import io.lograft.model.PartitionId;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.OptionalLong;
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
public final class SelectiveRedrive {
    /** The most dead letters in one call. */
    public static final int LETTERS_MAX = 256;

    /**
     * The selected dead letters of one partition that no redrive has passed.
     *
     * @param oldestOffset the partition has no dead letter of the queue before it
     */
    private record Selection(PartitionId partition, List<ParsedDeadLetter> letters, long oldestOffset) {}

    private final RedriveActions actions;
    private final SortedMap<PartitionId, Set<Long>> chosen;
    private long offered;
    private long skipped;
    private long goneCount;
    private long postponed;

    /** Takes the offsets of the dead letters, at least one for each partition. */
    public SelectiveRedrive(RedriveActions actions, Map<PartitionId, Set<Long>> chosen) {
        this.actions = actions;
        this.chosen = new TreeMap<>(chosen);
    }

    /** Runs the call in a task. A failure is a part of the outcome. */
    public RedriveOutcome run() {
        try {
            RedrivePositions positions = actions.positions();
            List<Selection> selections = chosen.keySet().stream()
                    .map(partition -> read(partition, positions))
                    .toList();
            DeadLetterSourceResolver topics = actions.topics();
            selections.forEach(selection -> offer(selection, topics));
            return new RedriveOutcome(Optional.empty(), Optional.empty(), offered, skipped + goneCount, postponed);
        } catch (RequestFailedException failure) {
            // The letters without a partition are left out of the counts, because the next call finds them again.
            return new RedriveOutcome(Optional.of(failure.refusal()), Optional.empty(), offered, skipped, 0);
        }
    }

    private Selection read(PartitionId partition, RedrivePositions positions) {
        NavigableSet<Long> unread = new TreeSet<>(chosen.get(partition));
        List<ParsedDeadLetter> found = new ArrayList<>();
        // The first read begins at the log start, to learn which letters are deleted.
        RedriveActions.Letters oldest = readSome(partition, 0, unread, found);
        while (!unread.isEmpty()) {
            long sought = unread.first();
            readSome(partition, sought, unread, found);
            if (unread.contains(sought)) {
                throw new RequestFailedException(
                        ErrorCode.INVALID_REQUEST,
                        "the queue has no dead letter at offset " + sought + " of partition " + partition.partition()
                                + ", so none was redriven");
            }
        }
        found.removeIf(letter -> positions.havePassed(partition, letter.position()));
        DeadLetterPosition first = oldest.letters().isEmpty()
                ? oldest.next()
                : oldest.letters().getFirst().position();
        return new Selection(partition, found, first.offset());
    }

    /** Reads from an offset on, and moves the selected letters that it gets from {@code unread} to {@code found}. */
    private RedriveActions.Letters readSome(
            PartitionId partition, long from, NavigableSet<Long> unread, List<ParsedDeadLetter> found) {
        long last = unread.floor(unread.first() + LETTERS_MAX - 1);
        RedriveActions.Letters read =
                actions.read(new RedriveActions.Read(partition, Optional.empty(), from, last + 1));
        for (ParsedDeadLetter letter : read.letters()) {
            if (unread.remove(letter.position().offset())) {
                found.add(letter);
            }
        }
        return read;
    }

    private void offer(Selection selection, DeadLetterSourceResolver topics) {
        SortedMap<PartitionId, List<ParsedDeadLetter>> bySource = new TreeMap<>();
        for (ParsedDeadLetter letter : selection.letters()) {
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
            RedriveActions.Offered result = actions.offer(new RedriveActions.Offer(
                    selection.partition(), bySource, OptionalLong.of(selection.oldestOffset())));
            offered += result.offered();
            skipped += result.skipped();
            result.failure().ifPresent(RequestFailedException::raise);
        }
    }
}
