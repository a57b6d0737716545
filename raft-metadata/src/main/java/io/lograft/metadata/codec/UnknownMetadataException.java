package io.lograft.metadata.codec;

/**
 * Thrown when bytes are not a metadata command, record or reply that this version knows. The message identifies them as
 * far as possible. A voter that finds such bytes in its log or store must stop.
 */
public final class UnknownMetadataException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    public UnknownMetadataException(String message) {
        super(message);
    }

    UnknownMetadataException(String message, Throwable cause) {
        super(message, cause);
    }
}
