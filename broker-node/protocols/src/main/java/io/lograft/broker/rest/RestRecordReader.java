package io.lograft.broker.rest;

import io.lograft.broker.http.WebResponse;
import io.lograft.proto.v1.FetchOneRequest;
import io.lograft.proto.v1.FetchOneResponse;
import io.lograft.proto.v1.ListTopicsRequest;
import io.lograft.proto.v1.ListTopicsResponse;
import io.lograft.proto.v1.LogRecord;
import io.lograft.proto.v1.LogServiceGrpc;
import io.lograft.proto.v1.MetadataServiceGrpc;
import io.lograft.proto.v1.TopicSummary;

/** The REST endpoints that list topics and read a partition. */
final class RestRecordReader {
    static final int WAIT_MS_MAX = 30_000;

    private static final int RECORDS_MAX = 10_000;
    private static final long RECORDS_DEFAULT = 500;

    private RestRecordReader() {}

    static WebResponse topics(RestRequestContext call) {
        ListTopicsResponse all =
                call.invoke(MetadataServiceGrpc.getListTopicsMethod(), ListTopicsRequest.getDefaultInstance());
        return JsonBodies.response(200, json -> {
            json.writeStartArray();
            for (TopicSummary topic : all.getTopicsList()) {
                if (!topic.getInternal()) {
                    json.writeString(topic.getName());
                }
            }
            json.writeEndArray();
        });
    }

    /**
     * Reads records. The first is returned even if it exceeds {@code max_bytes}, so that a reader always makes
     * progress.
     */
    static WebResponse records(RestRequestContext call) {
        RestParameters given = call.parameters();
        long bytesMax = given.number("max_bytes", 1, Long.MAX_VALUE).orElse(Long.MAX_VALUE);
        FetchOneRequest request = FetchOneRequest.newBuilder()
                .setTopic(call.name())
                .setPartition((int)
                        RestParameters.number("partition", call.variables().get(1), 0, Integer.MAX_VALUE))
                .setOffset(
                        given.number("offset", 0, Long.MAX_VALUE).orElseThrow(() -> RestParameters.missing("offset")))
                .setMaxWaitMs(given.number("timeout", 0, WAIT_MS_MAX).orElse(0L).intValue())
                .setMaxRecords(given.number("max_records", 1, RECORDS_MAX)
                        .orElse(RECORDS_DEFAULT)
                        .intValue())
                .build();
        FetchOneResponse read = call.invoke(LogServiceGrpc.getFetchOneMethod(), request);
        return JsonBodies.response(200, json -> {
                    json.writeStartArray();
                    long bytes = 0;
                    for (LogRecord record : read.getRecordsList()) {
                        if (bytes > 0 && bytes + record.getSerializedSize() > bytesMax) {
                            break;
                        }
                        bytes += record.getSerializedSize();
                        call.render(json, record);
                    }
                    json.writeEndArray();
                })
                .with("Content-Type", call.acceptedFormat().mediaType())
                .with("Lograft-Log-Start-Offset", Long.toString(read.getLogStartOffset()))
                .with("Lograft-High-Watermark", Long.toString(read.getHighWatermark()));
    }
}
