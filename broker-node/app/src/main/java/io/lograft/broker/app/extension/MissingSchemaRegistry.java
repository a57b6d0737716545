package io.lograft.broker.app.extension;

import io.lograft.broker.access.Caller;
import io.lograft.broker.access.RequestFailedException;
import io.lograft.broker.api.operations.GiveUpRangeHandler;
import io.lograft.broker.rest.RestSchemaEncoders;
import io.lograft.broker.service.ProduceSchemaValidation;
import io.lograft.broker.validation.SchemaViolations;
import io.lograft.broker.validation.TopicSchemaValidationRules;
import io.lograft.model.ErrorCode;
import io.lograft.record.RecordBatch;
import io.lograft.record.RecordFault;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;

/** Fills the hooks of a broker that has no schema registry. It refuses everything that needs one. */
enum MissingSchemaRegistry implements ProduceSchemaValidation, RestSchemaEncoders, GiveUpRangeHandler.SchemaIds {
    INSTANCE;

    private static final String REASON = "this broker has no schema registry";

    /** No record of a topic with validation can pass. */
    @Override
    public SchemaViolations check(String topic, TopicSchemaValidationRules rules, RecordBatch batch) {
        List<RecordFault> named = IntStream.range(0, Math.min(batch.recordCount(), RecordFault.NAMED_MAX))
                .mapToObj(index -> new RecordFault(index, REASON))
                .toList();
        return new SchemaViolations(named, batch.recordCount(), false);
    }

    @Override
    public CompletableFuture<Void> catchUp() {
        return refused();
    }

    /** The metric for violations belongs to the registry. */
    @Override
    public void count(
            String topic, Optional<Caller> sender, TopicSchemaValidationRules rules, SchemaViolations faults) {}

    @Override
    public Encoder of(Caller caller, String schema, String typeName) {
        throw refusal();
    }

    @Override
    public CompletableFuture<Void> skipThoseOfDamagedRecords() {
        return refused();
    }

    private static <T> CompletableFuture<T> refused() {
        return CompletableFuture.failedFuture(refusal());
    }

    private static RequestFailedException refusal() {
        return new RequestFailedException(ErrorCode.INVALID_REQUEST, REASON);
    }
}
