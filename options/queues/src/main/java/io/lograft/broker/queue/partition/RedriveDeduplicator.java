package io.lograft.broker.queue.partition;

import io.lograft.broker.queue.DeadLetterRedriveProgress;
import io.lograft.broker.queue.DeadRecordReference;
import io.lograft.broker.queue.ParsedDeadLetter;
import io.lograft.broker.queue.RedriveCounts;
import io.lograft.broker.queue.SelectedDeadLetters;
import io.lograft.model.PartitionId;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Prevents duplicates when a redrive is retried. A redrive offers the dead-lettered records of a queue to its consumers
 * again. Each partition persists the redrive's progress and the records that it offers again in one write, so a crash
 * cannot separate the two.
 */
final class RedriveDeduplicator {
    /** Dead letters go to one partition at a time, so older positions belong to former dead-letter topics. */
    private static final int POSITIONS_MAX = 16;

    private final QueueRecordStateTracker unfinished;
    private final RedriveRecordReopener reopener;

    /** The progress in each dead-letter partition, with the most recently changed last. */
    private final LinkedHashMap<PartitionId, DeadLetterRedriveProgress> positions = new LinkedHashMap<>();

    RedriveDeduplicator(QueueRecordStateTracker unfinished, RedriveRecordReopener reopener) {
        this.unfinished = unfinished;
        this.reopener = reopener;
    }

    void load(Map<PartitionId, DeadLetterRedriveProgress> stored) {
        positions.putAll(stored);
    }

    Map<PartitionId, DeadLetterRedriveProgress> positions() {
        return positions.isEmpty() ? Map.of() : new LinkedHashMap<>(positions);
    }

    /** See {@link QueuePartitionCore#redrive}. */
    Optional<RedriveCounts> take(
            PartitionId from, List<ParsedDeadLetter> letters, DeadRecordReference.Origin origin, long wallMs) {
        DeadLetterRedriveProgress after = letters.isEmpty()
                ? progress(from)
                : progress(from).upTo(letters.getLast().position().next());
        return take(from, letters, after, origin, wallMs);
    }

    boolean canTrack(SelectedDeadLetters chosen) {
        return after(chosen).chosen().size() <= DeadLetterRedriveProgress.CHOSEN_MAX;
    }

    /** See {@link QueuePartitionCore#redriveChosen}. */
    Optional<RedriveCounts> take(SelectedDeadLetters chosen, DeadRecordReference.Origin origin, long wallMs) {
        return take(chosen.from(), chosen.letters(), after(chosen), origin, wallMs);
    }

    private DeadLetterRedriveProgress after(SelectedDeadLetters chosen) {
        return progress(chosen.from()).with(chosen.letters(), chosen.oldestOffset());
    }

    private Optional<RedriveCounts> take(
            PartitionId from,
            List<ParsedDeadLetter> letters,
            DeadLetterRedriveProgress after,
            DeadRecordReference.Origin origin,
            long wallMs) {
        DeadLetterRedriveProgress before = progress(from);
        if (after.equals(before)) {
            return Optional.of(new RedriveCounts(0, letters.size()));
        }
        List<DeadRecordReference> records = letters.stream()
                .filter(letter -> !before.hasTaken(letter.position()))
                .map(ParsedDeadLetter::record)
                .toList();
        // A letter can be read before its record is finished. Skipping it as unfinished would use it up.
        Set<Long> offsets = records.stream().map(DeadRecordReference::offset).collect(Collectors.toSet());
        if (unfinished.dyingUpTo(Long.MAX_VALUE).stream().anyMatch(record -> offsets.contains(record.offset))) {
            return Optional.empty();
        }
        long offered = reopener.reopen(records, (record, batch) -> record.isIn(batch, origin), wallMs);
        if (offered < 0) {
            return Optional.empty();
        }
        positions.putLast(from, after);
        if (positions.size() > POSITIONS_MAX) {
            positions.pollFirstEntry();
        }
        return Optional.of(new RedriveCounts(offered, letters.size() - records.size()));
    }

    private DeadLetterRedriveProgress progress(PartitionId from) {
        return positions.getOrDefault(from, DeadLetterRedriveProgress.NONE);
    }
}
