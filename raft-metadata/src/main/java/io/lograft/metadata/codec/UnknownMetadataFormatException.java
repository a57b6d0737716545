package io.lograft.metadata.codec;

/**
 * Thrown when bytes cannot be decoded as any metadata command, record or reply that this version of Lograft knows. The
 * exception's message identifies the bytes as far as possible. A member of the metadata quorum that finds such bytes in
 * its Raft log or metadata store must stop.
 */
public final class UnknownMetadataFormatException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    public UnknownMetadataFormatException(String message) {
        super(message);
    }

    UnknownMetadataFormatException(String message, Throwable cause) {
        super(message, cause);
    }
}
