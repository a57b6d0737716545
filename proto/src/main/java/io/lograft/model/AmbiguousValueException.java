package io.lograft.model;

/** Refuses a time or a size that people read in two ways, such as {@code 6M}. The message names a clear spelling. */
public final class AmbiguousValueException extends IllegalArgumentException {
    private static final long serialVersionUID = 1;

    private final long storedMeaning;

    AmbiguousValueException(String message, long storedMeaning) {
        super(message);
        this.storedMeaning = storedMeaning;
    }

    /** Returns the number that the text means where a release before 0.9.0 has accepted and stored it. */
    public long storedMeaning() {
        return storedMeaning;
    }
}
