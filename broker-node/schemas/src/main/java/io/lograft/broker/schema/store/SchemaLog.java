package io.lograft.broker.schema.store;

import io.lograft.broker.schema.registry.RegistryException;
import io.lograft.broker.schema.registry.RegistryFault;
import io.lograft.proto.v1.AppendSchemaLogRequest;
import io.lograft.proto.v1.ReadSchemaLogRequest;
import io.lograft.proto.v1.ReadSchemaLogResponse;

/**
 * The topic {@code __schemas} as one broker reaches it. Each call blocks for a limited time and makes one attempt. It
 * throws a {@link RegistryException}, whose fault is {@link RegistryFault#STORE} if another attempt may succeed.
 */
public interface SchemaLog {
    /** A topic that does not exist yet has no records. */
    ReadSchemaLogResponse read(ReadSchemaLogRequest request);

    /** Creates the topic if needed, and waits for the writers that came earlier. */
    void awaitTurn();

    /** Appends one batch if the log ends at its offset, and ends the turn. After a failure it may be in the log. */
    void append(AppendSchemaLogRequest request);

    /** Waits before the next attempt. */
    void pause(int failureCount);
}
