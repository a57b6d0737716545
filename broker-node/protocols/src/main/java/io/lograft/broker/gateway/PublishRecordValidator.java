package io.lograft.broker.gateway;

import io.lograft.proto.v1.NewRecord;
import io.lograft.proto.v1.PublishOneRequest;

/** Validates a record that a client publishes through the simple API. Pure. */
final class PublishRecordValidator {
    private static final int HEADERS_MAX = 1_000;

    private PublishRecordValidator() {}

    /** Returns why the request is invalid, or null if it is valid. */
    static String fault(PublishOneRequest request) {
        String place = destinationFault(request.getTopic(), request.hasPartition() ? request.getPartition() : 0);
        return place != null ? place : request.hasRecord() ? fault(request.getRecord()) : "record is missing";
    }

    private static String destinationFault(String topic, int partition) {
        if (topic.isEmpty()) {
            return "topic is missing";
        }
        return partition < 0 ? "partition " + partition + " is negative" : null;
    }

    private static String fault(NewRecord record) {
        if (record.getHeadersCount() > HEADERS_MAX) {
            return record.getHeadersCount() + " headers are more than " + HEADERS_MAX;
        }
        if (record.getDeliverAtMs() < 0) {
            return "deliver_at_ms " + record.getDeliverAtMs() + " is negative";
        }
        return record.getTimestampMs() < 0 ? "timestamp_ms " + record.getTimestampMs() + " is negative" : null;
    }
}
