package io.lograft.broker.queue.partition;

import io.lograft.broker.queue.ChosenLetters;
import io.lograft.broker.queue.DeadRecord;
import io.lograft.broker.queue.Letter;
import io.lograft.broker.queue.LetterProgress;
import io.lograft.broker.queue.LettersTaken;
import io.lograft.model.PartitionId;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Ensures that a queue partition redrives each dead letter only once, even if a redrive is retried. The progress is
 * persisted in the same write as the reopened records, so a crash cannot separate them.
 */
final class RedrivenLetters {
    /** Dead letters go to one partition at a time, so older positions belong to former dead-letter topics. */
    private static final int PLACES_MAX = 16;

    private final Unfinished unfinished;
    private final Reopening reopening;

    /** The progress in each dead-letter partition, with the most recently changed last. */
    private final LinkedHashMap<PartitionId, LetterProgress> places = new LinkedHashMap<>();

    RedrivenLetters(Unfinished unfinished, Reopening reopening) {
        this.unfinished = unfinished;
        this.reopening = reopening;
    }

    void load(Map<PartitionId, LetterProgress> stored) {
        places.putAll(stored);
    }

    Map<PartitionId, LetterProgress> places() {
        return places.isEmpty() ? Map.of() : new LinkedHashMap<>(places);
    }

    /** See {@link QueuePartition#redrive}. */
    Optional<LettersTaken> take(PartitionId from, List<Letter> letters, DeadRecord.Origin origin, long wallMs) {
        LetterProgress after = letters.isEmpty()
                ? progress(from)
                : progress(from).upTo(letters.getLast().place().next());
        return take(from, letters, after, origin, wallMs);
    }

    boolean canRemember(ChosenLetters chosen) {
        return after(chosen).chosen().size() <= LetterProgress.CHOSEN_MAX;
    }

    /** See {@link QueuePartition#redriveChosen}. */
    Optional<LettersTaken> take(ChosenLetters chosen, DeadRecord.Origin origin, long wallMs) {
        return take(chosen.from(), chosen.letters(), after(chosen), origin, wallMs);
    }

    private LetterProgress after(ChosenLetters chosen) {
        return progress(chosen.from()).with(chosen.letters(), chosen.oldestOffset());
    }

    private Optional<LettersTaken> take(
            PartitionId from, List<Letter> letters, LetterProgress after, DeadRecord.Origin origin, long wallMs) {
        LetterProgress before = progress(from);
        if (after.equals(before)) {
            return Optional.of(new LettersTaken(0, letters.size()));
        }
        List<DeadRecord> records = letters.stream()
                .filter(letter -> !before.hasTaken(letter.place()))
                .map(Letter::record)
                .toList();
        // A letter can be read before its record is finished. Skipping it as unfinished would use it up.
        Set<Long> offsets = records.stream().map(DeadRecord::offset).collect(Collectors.toSet());
        if (unfinished.dyingUpTo(Long.MAX_VALUE).stream().anyMatch(record -> offsets.contains(record.offset))) {
            return Optional.empty();
        }
        long offered = reopening.reopen(records, (record, batch) -> record.isIn(batch, origin), wallMs);
        if (offered < 0) {
            return Optional.empty();
        }
        places.putLast(from, after);
        if (places.size() > PLACES_MAX) {
            places.pollFirstEntry();
        }
        return Optional.of(new LettersTaken(offered, letters.size() - records.size()));
    }

    private LetterProgress progress(PartitionId from) {
        return places.getOrDefault(from, LetterProgress.NONE);
    }
}
