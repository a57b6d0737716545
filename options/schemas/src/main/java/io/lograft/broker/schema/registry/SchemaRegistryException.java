package io.lograft.broker.schema.registry;

import io.lograft.model.Failure;

/**
 * Thrown when the schema registry rejects or fails a request. The REST and gRPC layers turn it into an error response.
 * It has no stack trace, because clients can cause any number of them.
 */
public final class SchemaRegistryException extends RuntimeException {
    private static final long serialVersionUID = 1;

    private final SchemaRegistryErrorCode fault;
    private final long unreadCount;
    private final String mirror;

    SchemaRegistryException(SchemaRegistryErrorCode fault, String message) {
        this(fault, message, 0, "");
    }

    private SchemaRegistryException(SchemaRegistryErrorCode fault, String message, long unreadCount, String mirror) {
        super(message, null, false, false);
        this.fault = fault;
        this.unreadCount = unreadCount;
        this.mirror = mirror;
    }

    /** Returns the refusal of a new schema while a mirror copies another registry, which gives the ids. */
    public static SchemaRegistryException whileMirrored(String mirror, String registryUrl) {
        return new SchemaRegistryException(
                SchemaRegistryErrorCode.NOT_PERMITTED,
                "mirror " + mirror + " copies schemas from " + registryUrl
                        + ", which gives the ids; register there until the mirror has ended",
                0,
                mirror);
    }

    public Failure failure() {
        Failure failure = new Failure(fault.code(), getMessage());
        return mirror.isEmpty() ? failure : failure.withDetail(Failure.MIRROR, mirror);
    }

    /** Returns a copy with the number of records that a topic scan has yet to read. A retry may succeed once it has. */
    public SchemaRegistryException withUnread(long count) {
        return new SchemaRegistryException(fault, getMessage(), count, mirror);
    }

    /** 0 unless repeating the request continues a search. */
    public long unreadCount() {
        return unreadCount;
    }

    public SchemaRegistryErrorCode fault() {
        return fault;
    }
}
