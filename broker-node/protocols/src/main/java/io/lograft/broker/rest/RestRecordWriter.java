package io.lograft.broker.rest;

import com.fasterxml.jackson.core.JsonGenerator;
import io.lograft.broker.access.RequestFailedException;
import io.lograft.broker.http.WebResponse;
import io.lograft.model.ErrorCode;
import io.lograft.model.Failure;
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
import java.util.function.Predicate;
import java.util.stream.Stream;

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

    /** Writes the records that are not refused. The status is 200 only if each is committed or skipped. */
    WebResponse write(RestRequestContext call, RestProduceRecords records) {
        int[] sent = records.accepted();
        List<PublishResponse> answers = sent.length == 0
                ? List.of()
                : call.stream(LogServiceGrpc.getPublishBatchMethod(), batches(records, sent)).stream()
                        .flatMap(batch -> batch.getResultsList().stream())
                        .toList();
        PublishResponse[] results = new PublishResponse[records.size()];
        List<RestErrorException> failures = new ArrayList<>();
        for (int at = 0; at < sent.length; at++) {
            PublishResponse result = withClockFault(answers.get(at), records.get(sent[at]));
            results[sent[at]] = result;
            if (result.hasFailure() && records.skipsRefused() && isOfRecord(refusal(result))) {
                records.refuse(sent[at], refusal(result).failure());
            } else if (result.hasFailure()) {
                failures.add(refusal(result));
            }
        }
        // A retriable failure has priority, or its record would be lost.
        Optional<RestErrorException> failure =
                failures.stream().max(Comparator.comparing(refusal -> refusal.status() == 503));
        if (failure.isPresent() && answers.stream().allMatch(PublishResponse::hasFailure)) {
            throw new RequestFailedException(failure.get().failure());
        }
        WebResponse response = response(records, results, failure);
        return failure.map(first -> response.reporting(first.failure())).orElse(response);
    }

    /** A refused record keeps its sequence, so that a repeated request numbers the others in the same way. */
    private List<PublishBatchRequest> batches(RestProduceRecords records, int[] indexes) {
        List<PublishBatchRequest> batches = new ArrayList<>();
        for (int next = 0; next < indexes.length; ) {
            int first = indexes[next];
            PublishBatchRequest.Builder batch = PublishBatchRequest.newBuilder()
                    .setProducerName(producer)
                    .setFirstSequence(producer.isEmpty() ? 0 : firstSequence + first);
            int bytes = 0;
            while (next < indexes.length
                    && batch.getRecordsCount() < BATCH_RECORDS
                    && bytes < BATCH_BYTES
                    && (producer.isEmpty() || indexes[next] == first + batch.getRecordsCount())) {
                PublishOneRequest record = records.get(indexes[next++]);
                bytes += record.getSerializedSize();
                batch.addRecords(record);
            }
            batches.add(batch.build());
        }
        return batches;
    }

    /** A record without a timestamp gets this broker's time. If a leader refuses that, another broker can write it. */
    private static PublishResponse withClockFault(PublishResponse result, PublishOneRequest sent) {
        if (!result.hasFailure()
                || refusal(result).code() != ErrorCode.INVALID_TIMESTAMP
                || sent.getRecord().getTimestampMs() != 0) {
            return result;
        }
        Failure ofBroker = refusal(result)
                .failure()
                .withCode(ErrorCode.UNAVAILABLE)
                .withPrefix("this broker's clock differs from the cluster's: ");
        return result.toBuilder().setFailure(ErrorCodes.failure(ofBroker)).build();
    }

    /** A leader may refuse a record that has passed the validation here, if its settings or its clock differ. */
    private static boolean isOfRecord(RestErrorException refusal) {
        return switch (refusal.code()) {
            case RECORD_TOO_LARGE, INVALID_TIMESTAMP, INVALID_REQUEST ->
                refusal.failure().remedy() == Failure.Remedy.NONE;
            default -> false;
        };
    }

    private static RestErrorException refusal(PublishResponse failed) {
        return new RestErrorException(ErrorCodes.read(failed.getFailure()));
    }

    /** {@code results} has null for the records that were not sent. */
    private WebResponse response(
            RestProduceRecords records, PublishResponse[] results, Optional<RestErrorException> failure) {
        return JsonBodies.response(failure.map(RestErrorException::status).orElse(200), json -> {
            json.writeStartObject();
            if (failure.isPresent()) {
                failure.get().writeFields(json);
            } else {
                writeCounts(json, records, results);
            }
            json.writeArrayFieldStart("offsets");
            for (int index = 0; index < results.length; index++) {
                write(json, results[index], records.refusalOf(index));
            }
            json.writeEndArray();
            json.writeEndObject();
        });
    }

    private void writeCounts(JsonGenerator json, RestProduceRecords records, PublishResponse[] results)
            throws IOException {
        if (!producer.isEmpty()) {
            json.writeNumberField("next_sequence", firstSequence + results.length);
            json.writeNumberField("duplicates", count(results, PublishResponse::getDuplicate));
            long unverified = count(results, PublishResponse::getUnverified);
            if (unverified > 0) {
                json.writeNumberField("unverified", unverified);
            }
        }
        if (records.skipsRefused()) {
            List<Failure> skipped = records.allRefusals();
            json.writeNumberField("skipped", skipped.size());
            if (!skipped.isEmpty()) {
                json.writeStringField("skip_reason", skipped.getFirst().message());
            }
        }
        Optional<String> warning = records.timeWarning();
        if (warning.isPresent()) {
            json.writeStringField("warning", warning.get());
        }
    }

    private static long count(PublishResponse[] results, Predicate<PublishResponse> isCounted) {
        return Stream.of(results)
                .filter(result -> result != null && isCounted.test(result))
                .count();
    }

    private static void write(JsonGenerator json, PublishResponse result, Optional<Failure> skipped)
            throws IOException {
        json.writeStartObject();
        if (skipped.isPresent() || result.hasFailure()) {
            json.writeNullField("partition");
            json.writeNullField("offset");
            skipped.map(RestErrorException::new)
                    .orElseGet(() -> refusal(result))
                    .writeCode(json);
        } else {
            json.writeNumberField("partition", result.getPartition());
            json.writeNumberField("offset", result.getOffset());
            if (result.getDuplicate()) {
                json.writeBooleanField("duplicate", true);
            }
            if (result.getUnverified()) {
                json.writeBooleanField("unverified", true);
            }
        }
        json.writeEndObject();
    }
}
