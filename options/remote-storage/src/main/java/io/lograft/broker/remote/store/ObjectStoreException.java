package io.lograft.broker.remote.store;

import io.lograft.model.FutureErrors;

/**
 * Signals that the object store is unavailable, or that an object is missing or damaged. It is not an
 * {@code IOException}, which would be blamed on the local disk. It is unchecked, so that a task can catch it where it
 * awaits a request. The message is one line that names the object or the setting.
 */
public final class ObjectStoreException extends RuntimeException {
    private static final long serialVersionUID = 1;

    /** What went wrong. */
    public enum Kind {
        /** The store cannot be reached, or refuses the call. */
        UNAVAILABLE,
        /** The store works, and has no such object. */
        MISSING,
        /** The object's bytes are not those that were written. */
        DAMAGED
    }

    private final Kind kind;
    private final boolean hasWrongCredentials;

    public ObjectStoreException(Kind kind, String message) {
        this(kind, message, false);
    }

    private ObjectStoreException(Kind kind, String message, boolean hasWrongCredentials) {
        super(message);
        this.kind = kind;
        this.hasWrongCredentials = hasWrongCredentials;
    }

    public ObjectStoreException(Kind kind, String message, Throwable cause) {
        super(message, cause);
        this.kind = kind;
        this.hasWrongCredentials = false;
    }

    /** The store is unavailable because it does not accept the key, or there is none. */
    public static ObjectStoreException wrongCredentials(String message) {
        return new ObjectStoreException(Kind.UNAVAILABLE, message, true);
    }

    public static ObjectStoreException missing(String key) {
        return new ObjectStoreException(Kind.MISSING, "the object " + key + " is missing from remote storage");
    }

    public static ObjectStoreException damaged(String key, String why) {
        return new ObjectStoreException(Kind.DAMAGED, "the object " + key + " in remote storage is damaged: " + why);
    }

    public boolean hasWrongCredentials() {
        return hasWrongCredentials;
    }

    public Kind kind() {
        return kind;
    }

    /** Returns true if the failure means that an object is missing or damaged, which no retry can fix. */
    public static boolean isLoss(Throwable failure) {
        return FutureErrors.unwrap(failure) instanceof ObjectStoreException failed && failed.kind != Kind.UNAVAILABLE;
    }
}
