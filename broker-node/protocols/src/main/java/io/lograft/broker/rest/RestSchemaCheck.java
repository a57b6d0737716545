package io.lograft.broker.rest;

import io.lograft.broker.access.Caller;
import io.lograft.broker.access.RequestFailedException;
import io.lograft.broker.gateway.SimpleApiRecordConverter;
import io.lograft.broker.http.HttpWorkTimer;
import io.lograft.broker.service.ProduceSchemaValidation;
import io.lograft.broker.validation.SchemaViolations;
import io.lograft.broker.validation.TopicSchemaValidationRules;
import io.lograft.client.ProducerRecord;
import io.lograft.model.ErrorCode;
import io.lograft.model.Failure;
import io.lograft.record.BatchBuilder;
import io.lograft.record.RecordBatch;
import io.lograft.record.RecordFault;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionException;

/** Refuses the records of one REST produce request that fail their topic's schema validation. Blocks. */
record RestSchemaCheck(
        ProduceSchemaValidation schemas, TopicSchemaValidationRules rules, Caller caller, HttpWorkTimer timer) {
    private static final int BATCH_BYTES = 256 << 10;

    void run(RestProduceRecords records) {
        // Where violations are only counted, the leaders count them.
        if (!rules.checksAnything() || !rules.isEnforced()) {
            return;
        }
        int[] indexes = records.accepted();
        BatchBuilder builder = new BatchBuilder(BATCH_BYTES);
        for (int first = 0; first < indexes.length; first += builder.recordCount()) {
            fill(builder, records, indexes, first);
            for (RecordFault fault : violations(records.topic(), RestRecordCheck.batchOf(builder))
                    .named()) {
                records.refuse(indexes[first + fault.index()], failure(records.topic(), fault));
            }
        }
    }

    /** Adds records from this one on, and no more than a check can name. */
    private static void fill(BatchBuilder builder, RestProduceRecords records, int[] indexes, int first) {
        builder.reset();
        for (int at = first; at < Math.min(indexes.length, first + RecordFault.NAMED_MAX); at++) {
            ProducerRecord record = SimpleApiRecordConverter.toSdk(records.get(indexes[at]));
            if (!builder.append(0, record.key(), record.value(), record.headers())) {
                return;
            }
        }
    }

    private SchemaViolations violations(String topic, RecordBatch batch) {
        SchemaViolations found = timer.compute(() -> schemas.check(topic, rules, batch));
        if (found.mayBeOutdated()) {
            try {
                schemas.catchUp().join();
            } catch (CompletionException unreadable) {
                throw new RequestFailedException(
                        new Failure(
                                ErrorCode.BUSY,
                                "a record names a schema that this broker does not know, and the registry cannot be read now"),
                        unreadable);
            }
            found = timer.compute(() -> schemas.check(topic, rules, batch));
        }
        if (found.count() > 0) {
            schemas.count(topic, Optional.of(caller), rules, found);
        }
        return found;
    }

    /** A sender over HTTP rarely has a serializer, so the failure names the parameters that replace one. */
    private Failure failure(String topic, RecordFault fault) {
        List<String> parameters = new ArrayList<>();
        if (rules.value().depth() != TopicSchemaValidationRules.Depth.NONE) {
            parameters.add("schema=" + topic + "-value");
        }
        if (rules.key().depth() != TopicSchemaValidationRules.Depth.NONE) {
            parameters.add("key_schema=" + topic + "-key");
        }
        return new Failure(ErrorCode.INVALID_REQUEST, "it fails schema validation: " + fault.message())
                .withSuffix("; without a serializer, post JSON with " + String.join("&", parameters));
    }
}
