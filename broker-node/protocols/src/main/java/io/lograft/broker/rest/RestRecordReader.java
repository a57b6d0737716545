package io.lograft.broker.rest;

import io.lograft.broker.access.RequestFailedException;
import io.lograft.broker.http.HttpFailures;
import io.lograft.broker.http.WebResponse;
import io.lograft.model.Failure;
import io.lograft.proto.v1.FetchOneRequest;
import io.lograft.proto.v1.FetchOneResponse;
import io.lograft.proto.v1.LogRecord;
import io.lograft.proto.v1.LogServiceGrpc;
import java.util.List;
import java.util.Optional;

/** The REST endpoint that reads a partition. */
public final class RestRecordReader {
    public static final int WAIT_MS_MAX = 30_000;

    private static final int RECORDS_MAX = 10_000;
    private static final long RECORDS_DEFAULT = 500;

    /** Retention may move the log's start between two attempts. */
    private static final int ATTEMPTS_MAX = 4;

    private static final String LOG_START_HEADER = "Lograft-Log-Start-Offset";
    private static final String END_HEADER = "Lograft-High-Watermark";

    /**
     * Where a read begins. A word begins beyond its end of the log, and moves to the offset that the refusal names.
     *
     * @param resetTo the detail of that refusal; empty for a number
     */
    private record Start(long offset, Optional<String> resetTo) {
        static Start of(String text) {
            return switch (text) {
                case "earliest" -> new Start(0, Optional.of(Failure.LOG_START_OFFSET));
                case "latest" -> new Start(Long.MAX_VALUE, Optional.of(Failure.END_OFFSET));
                default -> {
                    if (!text.matches("\\+?\\d+")) {
                        throw RestErrorException.invalid("offset must be earliest, latest or a whole number from 0 on");
                    }
                    yield new Start(RestParameters.number("offset", text, 0, Long.MAX_VALUE), Optional.empty());
                }
            };
        }
    }

    private RestRecordReader() {}

    static WebResponse records(RestRequestContext call) {
        RestParameters given = call.parameters();
        RestEmbeddedFormat format = call.acceptedFormat();
        long bytesMax = given.number("max_bytes", 1, Long.MAX_VALUE).orElse(Long.MAX_VALUE);
        Start start = Start.of(given.text("offset").orElseThrow(() -> RestParameters.missing("offset")));
        FetchOneRequest.Builder request = FetchOneRequest.newBuilder()
                .setTopic(call.name())
                .setPartition(call.partition().orElseThrow())
                .setOffset(start.offset())
                .setMaxWaitMs(given.number("timeout", 0, WAIT_MS_MAX).orElse(0L).intValue())
                .setMaxRecords(given.number("max_records", 1, RECORDS_MAX)
                        .orElse(RECORDS_DEFAULT)
                        .intValue());
        FetchOneResponse read = fetch(call, request, start);
        List<LogRecord> records = within(bytesMax, read.getRecordsList());
        long nextOffset =
                records.isEmpty() ? read.getNextOffset() : records.getLast().getOffset() + 1;
        return JsonBodies.response(200, json -> {
                    json.writeStartArray();
                    for (LogRecord record : records) {
                        call.render(json, format, record);
                    }
                    json.writeEndArray();
                })
                .with("Content-Type", format.mediaType())
                .with("Lograft-Next-Offset", Long.toString(nextOffset))
                .with(LOG_START_HEADER, Long.toString(read.getLogStartOffset()))
                .with(END_HEADER, Long.toString(read.getHighWatermark()));
    }

    /** Leaves the offset at which the read began in the request. */
    private static FetchOneResponse fetch(RestRequestContext call, FetchOneRequest.Builder request, Start start) {
        for (int attempt = 1; ; attempt++) {
            try {
                return call.invoke(LogServiceGrpc.getFetchOneMethod(), request.build());
            } catch (RequestFailedException refused) {
                Optional<String> reset = start.resetTo().flatMap(refused.refusal()::detail);
                if (reset.isEmpty() || attempt == ATTEMPTS_MAX) {
                    throw new RequestFailedException(withRangeHeaders(refused.refusal()));
                }
                request.setOffset(Long.parseLong(reset.get()));
            }
        }
    }

    private static Failure withRangeHeaders(Failure failure) {
        return failure.detail(Failure.LOG_START_OFFSET)
                .map(first -> HttpFailures.withHeader(failure, LOG_START_HEADER, first))
                .map(half -> HttpFailures.withHeader(
                        half, END_HEADER, failure.details().get(Failure.END_OFFSET)))
                .orElse(failure);
    }

    /** The first record is returned even if it exceeds the limit, so that a reader always makes progress. */
    private static List<LogRecord> within(long bytesMax, List<LogRecord> records) {
        long bytes = 0;
        for (int index = 0; index < records.size(); index++) {
            bytes += records.get(index).getSerializedSize();
            if (index > 0 && bytes > bytesMax) {
                return records.subList(0, index);
            }
        }
        return records;
    }
}
