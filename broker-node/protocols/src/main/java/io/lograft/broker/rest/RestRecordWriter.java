package io.lograft.broker.rest;

import com.fasterxml.jackson.core.JsonGenerator;
import io.lograft.broker.http.WebResponse;
import io.lograft.proto.v1.LogServiceGrpc;
import io.lograft.proto.v1.PublishBatchRequest;
import io.lograft.proto.v1.PublishOneRequest;
import io.lograft.proto.v1.PublishResponse;
import io.lograft.record.NamedProducerId;
import io.lograft.wire.ErrorCodes;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * Produces the records of a REST produce request, by sending them in batches on one gRPC {@code PublishBatch} stream,
 * and builds the HTTP response. A client that wants its retries deduplicated supplies a producer name and a sequence
 * number.
 *
 * @param producer the client-chosen producer name, or empty
 * @param firstSequence the sequence number of the first record; 0 without a producer name
 */
record RestRecordWriter(String producer, long firstSequence) {
    /** The most that one message of the stream may have. */
    private static final int BATCH_RECORDS = 1_000;

    /** The memory that waits at the broker is counted by message, so one must not have the whole of a large body. */
    private static final int BATCH_BYTES = 1 << 20;

    static RestRecordWriter of(RestParameters parameters) {
        String producer = parameters.text("producer").orElse("");
        Optional<Long> sequence =
                parameters.number("sequence", 1, NamedProducerId.SEQUENCE_MAX - RestProduceRecords.ITEMS_MAX);
        if (producer.isEmpty() == sequence.isPresent()) {
            throw RestErrorException.invalid("producer and sequence must be given together");
        }
        return new RestRecordWriter(producer, sequence.orElse(0L));
    }

    /** The result of each record, in their order. */
    List<PublishResponse> write(RestRequestContext call, List<PublishOneRequest> records) {
        if (records.isEmpty()) {
            throw RestErrorException.invalid("the body has no records");
        }
        return call.stream(LogServiceGrpc.getPublishBatchMethod(), batches(records)).stream()
                .flatMap(batch -> batch.getResultsList().stream())
                .toList();
    }

    private List<PublishBatchRequest> batches(List<PublishOneRequest> records) {
        List<PublishBatchRequest> batches = new ArrayList<>();
        for (int next = 0; next < records.size(); ) {
            PublishBatchRequest.Builder batch = PublishBatchRequest.newBuilder()
                    .setProducerName(producer)
                    .setFirstSequence(producer.isEmpty() ? 0 : firstSequence + next);
            int bytes = 0;
            while (next < records.size() && batch.getRecordsCount() < BATCH_RECORDS && bytes < BATCH_BYTES) {
                bytes += records.get(next).getSerializedSize();
                batch.addRecords(records.get(next++));
            }
            batches.add(batch.build());
        }
        return batches;
    }

    /**
     * Returns the failure that determines the HTTP status. A retriable one has priority, or its record would be lost.
     */
    static Optional<RestErrorException> failureOf(List<PublishResponse> results) {
        return results.stream()
                .filter(PublishResponse::hasFailure)
                .map(RestRecordWriter::refusal)
                .max(Comparator.comparing(refusal -> refusal.status() == 503));
    }

    private static RestErrorException refusal(PublishResponse failed) {
        return new RestErrorException(ErrorCodes.read(failed.getFailure()));
    }

    /** Has status 200 only if every record is committed. Otherwise it lists those that are, if there are any. */
    WebResponse response(List<PublishResponse> results, Optional<RestErrorException> failure) {
        if (results.stream().allMatch(PublishResponse::hasFailure)) {
            return failure.orElseThrow().response();
        }
        return JsonBodies.response(failure.map(RestErrorException::status).orElse(200), json -> {
            json.writeStartObject();
            if (failure.isPresent()) {
                failure.get().writeFields(json);
            } else if (!producer.isEmpty()) {
                json.writeNumberField("next_sequence", firstSequence + results.size());
            }
            json.writeArrayFieldStart("offsets");
            for (PublishResponse result : results) {
                write(json, result);
            }
            json.writeEndArray();
            json.writeEndObject();
        });
    }

    private static void write(JsonGenerator json, PublishResponse result) throws IOException {
        json.writeStartObject();
        if (result.hasFailure()) {
            json.writeNullField("partition");
            json.writeNullField("offset");
            refusal(result).writeCode(json);
        } else {
            json.writeNumberField("partition", result.getPartition());
            json.writeNumberField("offset", result.getOffset());
            if (result.getDuplicate()) {
                json.writeBooleanField("duplicate", true);
            }
        }
        json.writeEndObject();
    }
}
