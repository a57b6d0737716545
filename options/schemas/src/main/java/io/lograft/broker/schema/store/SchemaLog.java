package io.lograft.broker.schema.store;

import io.lograft.broker.schema.registry.SchemaRegistryErrorCode;
import io.lograft.broker.schema.registry.SchemaRegistryException;
import io.lograft.broker.schema.registry.SchemaRegistryImage;
import io.lograft.proto.v1.AppendSchemaLogRequest;
import io.lograft.proto.v1.ReadSchemaLogRequest;
import io.lograft.proto.v1.ReadSchemaLogResponse;

/**
 * A broker's interface for reading and appending to {@code __schemas}, the schema registry's log. Each call makes one
 * attempt and blocks for a limited time. A failure is a {@link SchemaRegistryException}, with
 * {@link SchemaRegistryErrorCode#STORE} if a retry may succeed.
 */
public interface SchemaLog {
    /** Reads one page of records. It is empty if the topic does not exist yet. */
    ReadSchemaLogResponse read(ReadSchemaLogRequest request);

    /** Creates the topic if needed, and waits for the writers that came earlier. */
    void awaitTurn();

    /** Appends one batch if the log ends at its offset, and ends the turn. After a failure it may be in the log. */
    void append(AppendSchemaLogRequest request);

    /**
     * Returns the id above which new schemas must be, because the log is a copy that has lost its end. It is 0 if the cluster
     * has never gone back to a copy.
     *
     * @param registry all that the log has
     */
    int idFloor(SchemaRegistryImage registry);

    /** Waits before the next attempt. */
    void backOff(int failureCount);
}
