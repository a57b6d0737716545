package io.lograft.broker.rest;

import com.google.protobuf.ByteString;
import io.lograft.broker.access.RequestFailedException;
import io.lograft.broker.http.HttpFailures;
import io.lograft.broker.http.WebRequest;
import io.lograft.model.ErrorCode;
import io.lograft.model.Failure;
import io.lograft.proto.v1.Header;
import io.lograft.proto.v1.NewRecord;
import io.lograft.proto.v1.PublishOneRequest;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Parses the body of a REST produce request that is one raw record value, or is split into values. The query parameters
 * and the request's headers supply the other fields. Pure.
 */
final class RestRawBodyParser {
    private static final Pattern JSON_LINES_TYPE = Pattern.compile("application/(x-)?(ndjson|jsonl|json-?lines)");
    private static final Pattern JSON_TYPE = Pattern.compile("application/(.+\\+)?json");

    /**
     * How files of gzip, zstd, lz4, xz, zip and snappy begin, and text in UTF-16. Other bytes are no sign of a wrong file,
     * because logs contain zeros and text in other character sets.
     */
    private static final List<ByteString> NOT_LINES = Stream.of(
                    "1f8b08", "28b52ffd", "04224d18", "fd377a585a00", "504b0304", "ff060000734e", "fffe", "feff")
            .map(ByteString::fromHex)
            .toList();

    private static final String NOT_LINES_MESSAGE =
            "the body is compressed or UTF-16, not lines of text; send a .gz file with Content-Encoding: gzip";

    /** The values of the parameter {@code split}. */
    private enum Split {
        NONE,
        LINES,
        ELEMENTS,
        /** Follows the content type. */
        AUTO
    }

    private RestRawBodyParser() {}

    static void read(WebRequest request, RestParameters parameters, RestProduceRecords records) {
        PublishOneRequest shared = withoutValue(request, parameters);
        String type = request.mediaType();
        Split asked = parameters.choice("split", Split.class).orElse(Split.NONE);
        Optional<RestEmbeddedFormat> batch = RestEmbeddedFormat.ofBatch(type).filter(format -> asked == Split.AUTO);
        Split split = asked == Split.AUTO ? splitOf(type) : asked;
        ByteString text = JsonBodies.withoutByteOrderMark(request.content());
        if (batch.isPresent()) {
            RestBatchBodyParser.read(text, batch.get(), shared, records);
        } else if (split == Split.LINES) {
            readLines(text, asked == Split.AUTO, shared, records);
        } else if (split == Split.ELEMENTS) {
            JsonBodies.readElements(text, element -> {
                records.add(withValue(shared, element));
                JsonBodies.textFault(element).ifPresent(fault -> records.refuse(records.size() - 1, fault));
            });
        } else {
            records.add(withValue(shared, request.content()));
        }
        // Each record gets a copy of these, so a small body with a long key could otherwise write gigabytes.
        if ((long) shared.getSerializedSize() * records.size() > RestApi.BODY_BYTES_MAX) {
            throw new RequestFailedException(
                    ErrorCode.RECORD_TOO_LARGE,
                    "the keys and headers of all records may have " + RestApi.BODY_BYTES_MAX + " bytes together");
        }
    }

    private static Split splitOf(String mediaType) {
        if (JSON_LINES_TYPE.matcher(mediaType).matches()) {
            return Split.LINES;
        }
        return JSON_TYPE.matcher(mediaType).matches() ? Split.ELEMENTS : Split.NONE;
    }

    /** With {@code split=lines} a blank line is a record. */
    private static void readLines(
            ByteString body, boolean ignoresBlank, PublishOneRequest shared, RestProduceRecords records) {
        boolean isBinary = NOT_LINES.stream().anyMatch(body::startsWith);
        // One such line at the beginning of a batch must not stop a shipper, so only the binary lines are then refused.
        if (isBinary && !records.skipsRefused()) {
            throw HttpFailures.refusal(415, NOT_LINES_MESSAGE);
        }
        forEachLine(body, line -> {
            if (ignoresBlank && isBlank(line)) {
                return;
            }
            records.add(withValue(shared, line));
            if (isBinary && (!line.isValidUtf8() || line.toStringUtf8().indexOf(0) >= 0)) {
                records.refuse(records.size() - 1, new Failure(ErrorCode.INVALID_REQUEST, NOT_LINES_MESSAGE));
            }
        });
    }

    /** Searches the pieces in which the body has arrived, because its iterator takes two calls for each byte. */
    private static void forEachLine(ByteString body, Consumer<ByteString> onLine) {
        int start = 0;
        int pieceStart = 0;
        for (ByteBuffer piece : body.asReadOnlyByteBufferList()) {
            for (int at = lineEnd(piece, piece.position()); at < piece.limit(); at = lineEnd(piece, at + 1)) {
                int end = pieceStart + at - piece.position();
                onLine.accept(withoutReturn(body.substring(start, end)));
                start = end + 1;
            }
            pieceStart += piece.remaining();
        }
        if (start < body.size()) {
            onLine.accept(withoutReturn(body.substring(start)));
        }
    }

    /** Returns the position of the next line feed, or the limit of the piece. */
    private static int lineEnd(ByteBuffer piece, int from) {
        int at = from;
        while (at < piece.limit() && piece.get(at) != '\n') {
            at++;
        }
        return at;
    }

    private static ByteString withoutReturn(ByteString line) {
        return !line.isEmpty() && line.byteAt(line.size() - 1) == '\r' ? line.substring(0, line.size() - 1) : line;
    }

    private static boolean isBlank(ByteString line) {
        for (ByteString.ByteIterator bytes = line.iterator(); bytes.hasNext(); ) {
            if (!Character.isWhitespace(bytes.nextByte())) {
                return false;
            }
        }
        return true;
    }

    private static PublishOneRequest withoutValue(WebRequest posted, RestParameters parameters) {
        PublishOneRequest.Builder request = PublishOneRequest.newBuilder();
        NewRecord.Builder record = request.getRecordBuilder();
        parameters.bytes("key").ifPresent(record::setKey);
        parameters.number("partition", 0, Integer.MAX_VALUE).map(Long::intValue).ifPresent(request::setPartition);
        parameters.number("timestamp", 0, Long.MAX_VALUE).ifPresent(record::setTimestampMs);
        parameters.number("deliver_at", 0, Long.MAX_VALUE).ifPresent(record::setDeliverAtMs);
        parameters.all("header").forEach(header -> record.addHeaders(header(header)));
        Set<String> given = record.getHeadersList().stream()
                .map(header -> header.getKey().toLowerCase(Locale.ROOT))
                .collect(Collectors.toSet());
        RestKeptHeaders.of(posted, parameters).stream()
                .filter(kept -> !given.contains(kept.getKey()))
                .forEach(record::addHeaders);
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
