package io.lograft.broker.queue;

import java.util.Collection;
import java.util.Collections;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * Which letters of one partition of dead letters were taken in redrives.
 *
 * @param next all before this place were taken
 * @param chosen later ones that a user has redriven alone
 */
public record LetterProgress(LetterPlace next, SortedSet<LetterPlace> chosen) {
    /** The most chosen letters that a partition remembers. Every write of its state carries them. */
    public static final int CHOSEN_MAX = 1_000;

    public static final LetterProgress NONE = new LetterProgress(new LetterPlace(-1, 0), new TreeSet<>());

    public LetterProgress {
        chosen = Collections.unmodifiableSortedSet(new TreeSet<>(chosen));
    }

    public boolean hasTaken(LetterPlace letter) {
        return letter.isBefore(next) || chosen.contains(letter);
    }

    /** After all letters before the place were taken. */
    public LetterProgress upTo(LetterPlace place) {
        return next.isBefore(place) ? new LetterProgress(place, new TreeSet<>(chosen).tailSet(place)) : this;
    }

    /** After these letters were taken alone. Letters before {@code oldestOffset} are deleted, and cannot come again. */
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
