package io.lograft.broker.schema.records;

import io.lograft.broker.access.Caller;
import io.lograft.broker.concurrent.BoundedVirtualThreadExecutor;
import io.lograft.broker.schema.registry.CachingSchemaParser;
import io.lograft.broker.schema.registry.SchemaRegistryErrorCode;
import io.lograft.broker.schema.registry.SchemaRegistryException;
import io.lograft.broker.schema.store.SchemaRegistryStore;
import io.lograft.broker.service.ProduceSchemaValidation;
import io.lograft.broker.validation.SchemaViolations;
import io.lograft.broker.validation.TopicSchemaValidationRules;
import io.lograft.record.RecordBatch;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;

/** Validates produced records against their schemas, using this broker's copy of the schema registry. */
public final class ProduceSchemaValidator implements ProduceSchemaValidation {
    /** A producer is told to send again after this time, long before its request times out. */
    private static final long CATCH_UP_MS_MAX = 2_000;

    private final SchemaRegistryStore store;
    private final BoundedVirtualThreadExecutor reads;

    /** Shared with the registry, so that one part of the memory plan bounds both. */
    private final CachingSchemaParser parsed;

    private final SchemaViolationCounter violations = new SchemaViolationCounter();

    /** {@code reads} has the threads that wait for the registry's log. */
    public ProduceSchemaValidator(
            SchemaRegistryStore store, CachingSchemaParser parsed, BoundedVirtualThreadExecutor reads) {
        this.parsed = parsed;
        this.store = store;
        this.reads = reads;
    }

    @Override
    public SchemaViolations check(String topic, TopicSchemaValidationRules rules, RecordBatch batch) {
        return new BatchSchemaValidator(store.image(), parsed, topic, rules).check(batch);
    }

    @Override
    public CompletableFuture<Void> catchUp() {
        CompletableFuture<Void> done = new CompletableFuture<>();
        boolean isTaken = reads.tryExecute(() -> {
            try {
                var unused = store.current();
                done.complete(null);
            } catch (SchemaRegistryException unreadable) {
                done.completeExceptionally(unreadable);
            }
        });
        if (!isTaken) {
            done.completeExceptionally(
                    SchemaRegistryErrorCode.TIMEOUT.because("too many producers wait for the registry"));
        }
        return done.orTimeout(CATCH_UP_MS_MAX, TimeUnit.MILLISECONDS);
    }

    @Override
    public void count(
            String topic, Optional<Caller> sender, TopicSchemaValidationRules rules, SchemaViolations faults) {
        violations.count(topic, sender, rules, faults);
    }

    /** Returns the violation counts of existing topics, in Prometheus' text format. */
    public String metrics(Predicate<String> exists) {
        return violations.metrics(exists);
    }
}
