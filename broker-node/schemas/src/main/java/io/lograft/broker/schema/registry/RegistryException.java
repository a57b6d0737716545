package io.lograft.broker.schema.registry;

/** Carries a refusal to the front that answers it. It has no stack trace, as clients can cause any number. */
public final class RegistryException extends RuntimeException {
    private static final long serialVersionUID = 1;

    private final RegistryFault fault;
    private final long unreadCount;

    RegistryException(RegistryFault fault, String message) {
        this(fault, message, 0);
    }

    private RegistryException(RegistryFault fault, String message, long unreadCount) {
        super(message, null, false, false);
        this.fault = fault;
        this.unreadCount = unreadCount;
    }

    /** The same refusal, which may end once a search has read so many more records. */
    public RegistryException withUnread(long count) {
        return new RegistryException(fault, getMessage(), count);
    }

    /** 0 unless repeating the request continues a search. */
    public long unreadCount() {
        return unreadCount;
    }

    public RegistryFault fault() {
        return fault;
    }
}
