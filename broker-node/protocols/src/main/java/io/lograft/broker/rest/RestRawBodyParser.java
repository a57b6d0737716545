package io.lograft.broker.rest;

import com.google.protobuf.ByteString;
import io.lograft.broker.access.RequestFailedException;
import io.lograft.model.ErrorCode;
import io.lograft.proto.v1.Header;
import io.lograft.proto.v1.NewRecord;
import io.lograft.proto.v1.PublishOneRequest;

/**
 * Parses the body of a REST produce request that is one raw record value, or one value per line. The query parameters
 * supply the other fields. Pure.
 */
final class RestRawBodyParser {
    private RestRawBodyParser() {}

    static void read(ByteString body, RestParameters parameters, RestProduceRecords records) {
        PublishOneRequest shared = withoutValue(parameters);
        String split = parameters.text("split").orElse("none");
        switch (split) {
            case "none" -> records.add(withValue(shared, body));
            case "lines" -> readLines(JsonBodies.withoutByteOrderMark(body), shared, records);
            default -> throw RestErrorException.invalid("split is either lines or none");
        }
    }

    private static void readLines(ByteString body, PublishOneRequest shared, RestProduceRecords records) {
        // Each record gets a copy of these, so a small body with a long key could otherwise write gigabytes.
        long sharedBytes = 0;
        for (int start = 0; start < body.size(); ) {
            int end = start;
            while (end < body.size() && body.byteAt(end) != '\n') {
                end++;
            }
            boolean hasReturn = end > start && body.byteAt(end - 1) == '\r';
            records.add(withValue(shared, body.substring(start, hasReturn ? end - 1 : end)));
            start = end + 1;
            sharedBytes += shared.getSerializedSize();
            if (sharedBytes > RestApi.BODY_BYTES_MAX) {
                throw new RequestFailedException(
                        ErrorCode.RECORD_TOO_LARGE,
                        "the keys and headers of all lines may have " + RestApi.BODY_BYTES_MAX + " bytes together");
            }
        }
    }

    private static PublishOneRequest withoutValue(RestParameters parameters) {
        PublishOneRequest.Builder request = PublishOneRequest.newBuilder();
        NewRecord.Builder record = request.getRecordBuilder();
        parameters.bytes("key").ifPresent(record::setKey);
        parameters.number("partition", 0, Integer.MAX_VALUE).map(Long::intValue).ifPresent(request::setPartition);
        parameters.number("timestamp", 0, Long.MAX_VALUE).ifPresent(record::setTimestampMs);
        parameters.number("deliver_at", 0, Long.MAX_VALUE).ifPresent(record::setDeliverAtMs);
        parameters.all("header").forEach(header -> record.addHeaders(header(header)));
        return request.build();
    }

    private static Header header(ByteString pair) {
        for (int at = 1; at < pair.size(); at++) {
            if (pair.byteAt(at) == '=') {
                return Header.newBuilder()
                        .setKey(pair.substring(0, at).toStringUtf8())
                        .setValue(pair.substring(at + 1))
                        .build();
            }
        }
        throw RestErrorException.invalid("a header is not KEY=VALUE");
    }

    private static PublishOneRequest.Builder withValue(PublishOneRequest shared, ByteString value) {
        PublishOneRequest.Builder request = shared.toBuilder();
        request.getRecordBuilder().setValue(value);
        return request;
    }
}
