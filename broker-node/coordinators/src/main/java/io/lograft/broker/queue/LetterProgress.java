package io.lograft.broker.queue;

import java.util.Collection;
import java.util.Collections;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * Records which dead letters of one dead-letter partition have been redriven.
 *
 * @param next all dead letters before this position have been redriven
 * @param chosen later ones that a user has redriven individually
 */
public record LetterProgress(LetterPlace next, SortedSet<LetterPlace> chosen) {
    /** The most individually redriven dead letters that a partition tracks. Every write of its state carries them. */
    public static final int CHOSEN_MAX = 1_000;

    public static final LetterProgress NONE = new LetterProgress(new LetterPlace(-1, 0), new TreeSet<>());

    public LetterProgress {
        chosen = Collections.unmodifiableSortedSet(new TreeSet<>(chosen));
    }

    public boolean hasTaken(LetterPlace letter) {
        return letter.isBefore(next) || chosen.contains(letter);
    }

    /** Returns the progress after all dead letters before this position were redriven. */
    public LetterProgress upTo(LetterPlace place) {
        return next.isBefore(place) ? new LetterProgress(place, new TreeSet<>(chosen).tailSet(place)) : this;
    }

    /**
     * Returns the progress after these dead letters were redriven individually. Drops entries before
     * {@code oldestOffset}, which are deleted and cannot recur.
     */
    public LetterProgress with(Collection<Letter> letters, long oldestOffset) {
        TreeSet<LetterPlace> all = new TreeSet<>(chosen);
        all.removeIf(place -> place.offset() < oldestOffset);
        letters.stream()
                .map(Letter::place)
                .filter(place -> !place.isBefore(next))
                .forEach(all::add);
        return new LetterProgress(next, all);
    }
}
