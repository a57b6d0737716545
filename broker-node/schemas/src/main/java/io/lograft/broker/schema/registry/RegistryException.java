package io.lograft.broker.schema.registry;

/** Carries a refusal to the front that answers it. It has no stack trace, as clients can cause any number. */
public final class RegistryException extends RuntimeException {
    private static final long serialVersionUID = 1;

    private final RegistryFault fault;

    RegistryException(RegistryFault fault, String message) {
        super(message, null, false, false);
        this.fault = fault;
    }

    public RegistryFault fault() {
        return fault;
    }
}
