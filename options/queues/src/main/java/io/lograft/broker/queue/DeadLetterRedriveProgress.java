package io.lograft.broker.queue;

import java.util.Collection;
import java.util.Collections;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * Records which dead letters of one dead-letter partition have been redriven, that is, offered to the queue's workers
 * again.
 *
 * @param next all dead letters before this position have been redriven
 * @param chosen later ones that a user has redriven individually
 */
public record DeadLetterRedriveProgress(DeadLetterPosition next, SortedSet<DeadLetterPosition> chosen) {
    /** The most individually redriven dead letters that a partition tracks. Every write of its state carries them. */
    public static final int CHOSEN_MAX = 1_000;

    public static final DeadLetterRedriveProgress NONE =
            new DeadLetterRedriveProgress(new DeadLetterPosition(-1, 0), new TreeSet<>());

    public DeadLetterRedriveProgress {
        chosen = Collections.unmodifiableSortedSet(new TreeSet<>(chosen));
    }

    /** Returns the name of the group whose offsets say how far a queue's dead letters have been redriven. */
    public static String groupOf(String queue) {
        return queue + ".redrive";
    }

    public boolean hasTaken(DeadLetterPosition letter) {
        return letter.isBefore(next) || chosen.contains(letter);
    }

    /** Returns the progress after all dead letters before this position were redriven. */
    public DeadLetterRedriveProgress upTo(DeadLetterPosition place) {
        return next.isBefore(place) ? new DeadLetterRedriveProgress(place, new TreeSet<>(chosen).tailSet(place)) : this;
    }

    /**
     * Returns the progress after these dead letters were redriven individually. Drops entries before
     * {@code oldestOffset}, which are deleted and cannot recur.
     */
    public DeadLetterRedriveProgress with(Collection<ParsedDeadLetter> letters, long oldestOffset) {
        TreeSet<DeadLetterPosition> all = new TreeSet<>(chosen);
        all.removeIf(place -> place.offset() < oldestOffset);
        letters.stream()
                .map(ParsedDeadLetter::position)
                .filter(place -> !place.isBefore(next))
                .forEach(all::add);
        return new DeadLetterRedriveProgress(next, all);
    }
}
