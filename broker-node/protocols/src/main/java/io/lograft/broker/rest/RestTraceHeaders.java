package io.lograft.broker.rest;

import com.google.protobuf.ByteString;
import io.lograft.broker.http.WebRequest;
import io.lograft.proto.v1.Header;
import io.lograft.proto.v1.NewRecord;
import io.lograft.proto.v1.PublishOneRequest;
import java.util.List;
import java.util.function.Predicate;
import java.util.regex.Pattern;

/**
 * Gives the records of a REST produce request its headers {@code traceparent} and {@code tracestate}, so that their
 * consumers continue the sender's trace.
 *
 * <p>A proxy may add these headers without the sender's knowledge, so they must never make a request fail. Unlike the
 * {@link RestKeptHeaders}, they are therefore added after all checks, and only where they fit. Pure.
 */
final class RestTraceHeaders {
    /** A larger request is a shipper's batch or an import. The headers could double its size, and no trace shows it. */
    static final int RECORDS_MAX = 1_000;

    /** W3C's Trace Context asks that so many characters of a state are passed on. */
    private static final int VALUE_CHARS_MAX = 512;

    private static final String PARENT = "traceparent";
    private static final String STATE = "tracestate";

    /** A version, a trace id, a span id and flags. Versions after 00 may add fields. */
    private static final Pattern PARENT_FORM = Pattern.compile(
            "(?!ff|00.{54})[0-9a-f]{2}-(?!0{32})[0-9a-f]{32}-(?!0{16})[0-9a-f]{16}-[0-9a-f]{2}(-[!-~]*)?");

    private static final Pattern STATE_FORM = Pattern.compile("[\t -~]+");

    /** The values of the parameter {@code trace_headers}. */
    private enum Use {
        KEEP,
        DROP
    }

    private final List<Header> headers;

    private RestTraceHeaders(List<Header> headers) {
        this.headers = headers;
    }

    /** Ignores a parent that is malformed or repeated, and the state with it, as W3C's Trace Context requires. */
    static RestTraceHeaders of(WebRequest request, RestParameters parameters) {
        boolean isWanted = parameters.choice("trace_headers", Use.class).orElse(Use.KEEP) == Use.KEEP;
        List<String> parents = request.values(PARENT);
        if (!isWanted || parents.size() != 1 || !has(PARENT_FORM, parents.getFirst())) {
            return new RestTraceHeaders(List.of());
        }
        Header parent = header(PARENT, parents.getFirst());
        String state = String.join(",", request.values(STATE));
        return new RestTraceHeaders(has(STATE_FORM, state) ? List.of(parent, header(STATE, state)) : List.of(parent));
    }

    /** Changes the accepted records that have no parent of their own, and that their topic takes with the headers. */
    void addTo(RestProduceRecords records, Predicate<PublishOneRequest> fits) {
        if (headers.isEmpty() || records.size() > RECORDS_MAX) {
            return;
        }
        for (int index : records.accepted()) {
            NewRecord own = records.get(index).getRecord();
            if (!hasHeader(own, PARENT)) {
                PublishOneRequest.Builder builder = records.get(index).toBuilder();
                headers.stream()
                        .filter(header -> !hasHeader(own, header.getKey()))
                        .forEach(builder.getRecordBuilder()::addHeaders);
                PublishOneRequest traced = builder.build();
                if (traced.getRecord().getHeadersCount() <= RestProduceRecords.HEADERS_MAX && fits.test(traced)) {
                    records.replaceSharingBytes(index, traced);
                }
            }
        }
    }

    private static boolean has(Pattern form, String value) {
        return value.length() <= VALUE_CHARS_MAX && form.matcher(value).matches();
    }

    private static boolean hasHeader(NewRecord record, String name) {
        return record.getHeadersList().stream()
                .anyMatch(header -> header.getKey().equalsIgnoreCase(name));
    }

    private static Header header(String name, String value) {
        return Header.newBuilder()
                .setKey(name)
                .setValue(ByteString.copyFromUtf8(value))
                .build();
    }
}
