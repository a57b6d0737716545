package io.lograft.broker.service;

import io.lograft.broker.access.Caller;
import io.lograft.broker.validation.SchemaViolations;
import io.lograft.broker.validation.TopicSchemaValidationRules;
import io.lograft.record.RecordBatch;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * Validates produced records against the schema registry for {@link ProduceBatchDispatcher}. Thread-safe; never blocks.
 */
public interface ProduceSchemaValidation {
    /** Checks the records of a sound batch by the schemas that this broker has read so far. */
    SchemaViolations check(String topic, TopicSchemaValidationRules rules, RecordBatch batch);

    /** Completes once this broker has every schema that was registered before the call. Fails if that takes long. */
    CompletableFuture<Void> catchUp();

    /** Counts the faults of a batch that is refused or, if the rules are not enforced, written. */
    void count(String topic, Optional<Caller> sender, TopicSchemaValidationRules rules, SchemaViolations faults);
}
