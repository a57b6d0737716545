package io.lograft.broker.schema.service;

import io.lograft.broker.schema.registry.SchemaRegistryException;
import java.util.Optional;

/** Keeps the registry from giving an id that another registry gives or has given. Thread-safe. */
public interface SchemaIdGate {
    /** Returns why no new id may be given now, if that is so. */
    Optional<SchemaRegistryException> refusal();

    /** Ends a pause that waits for the operator, if there is one. It may block, and throw {@link SchemaRegistryException}. */
    default void resume() {}
}
