package io.lograft.broker.schema.registry;

/**
 * Thrown when the schema registry rejects or fails a request. The REST and gRPC layers turn it into an error response.
 * It has no stack trace, because clients can cause any number of them.
 */
public final class SchemaRegistryException extends RuntimeException {
    private static final long serialVersionUID = 1;

    private final SchemaRegistryErrorCode fault;
    private final long unreadCount;

    SchemaRegistryException(SchemaRegistryErrorCode fault, String message) {
        this(fault, message, 0);
    }

    private SchemaRegistryException(SchemaRegistryErrorCode fault, String message, long unreadCount) {
        super(message, null, false, false);
        this.fault = fault;
        this.unreadCount = unreadCount;
    }

    /** Returns a copy with the number of records that a topic scan has yet to read. A retry may succeed once it has. */
    public SchemaRegistryException withUnread(long count) {
        return new SchemaRegistryException(fault, getMessage(), count);
    }

    /** 0 unless repeating the request continues a search. */
    public long unreadCount() {
        return unreadCount;
    }

    public SchemaRegistryErrorCode fault() {
        return fault;
    }
}
