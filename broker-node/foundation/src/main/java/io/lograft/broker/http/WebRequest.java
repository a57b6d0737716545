package io.lograft.broker.http;

import com.google.protobuf.ByteString;
import java.net.InetAddress;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import javax.net.ssl.SSLSession;

/**
 * A complete HTTP request.
 *
 * @param target the path and the query as they were sent, with one character for each byte
 * @param headers by their names in lower case
 */
public record WebRequest(
        String method, String target, Map<String, List<String>> headers, ByteString content, Link link) {

    /**
     * Both ends of a connection, and its TLS session if it has one.
     *
     * @param hasInputEnded true once the client has closed its side, which nearly always means that it has left
     */
    public record Link(
            InetAddress client, InetAddress server, Optional<SSLSession> session, BooleanSupplier hasInputEnded) {

        public String host() {
            return client.getHostAddress();
        }

        public boolean isEncrypted() {
            return session.isPresent();
        }
    }

    /** Returns the path with its escapes decoded. */
    public String path() {
        return "/" + String.join("/", segments());
    }

    /**
     * Returns the decoded segments of the path, which may contain slashes. Slashes at either end are ignored, because
     * clients double them when they join a base URL and a path.
     */
    public List<String> segments() {
        return segmentsOf(target.split("\\?", 2)[0]);
    }

    static List<String> segmentsOf(String rawPath) {
        List<String> segments = Stream.of(rawPath.split("/", -1))
                .dropWhile(String::isEmpty)
                .map(raw -> QueryParameters.percentDecoded(raw).toStringUtf8())
                .toList();
        return segments.reversed().stream().dropWhile(String::isEmpty).toList().reversed();
    }

    /** Returns the part behind the question mark as it was sent, or an empty string. */
    public String query() {
        int mark = target.indexOf('?');
        return mark < 0 ? "" : target.substring(mark + 1);
    }

    public QueryParameters parameters() {
        return QueryParameters.parse(ByteString.copyFrom(query(), StandardCharsets.ISO_8859_1));
    }

    /** Returns the content type in lower case and without its parameters, or an empty string. */
    public String mediaType() {
        return header("Content-Type").orElse("").split(";", 2)[0].strip().toLowerCase(Locale.ROOT);
    }

    /** Returns this request with its body unpacked, and without the headers that describe the compressed body. */
    WebRequest decompressed(ByteString plain) {
        Map<String, List<String>> others = new HashMap<>(headers);
        others.remove("content-encoding");
        others.remove("content-length");
        return new WebRequest(method, target, others, plain, link);
    }

    /** The content, read as UTF-8. */
    public String body() {
        return content.toStringUtf8();
    }

    /** Returns true if the HTTP method is GET or HEAD. */
    public boolean isRead() {
        return HttpRouter.READS.contains(method);
    }

    /** The first value of a header. */
    public Optional<String> header(String name) {
        return values(name).stream().findFirst();
    }

    public List<String> values(String name) {
        return headers.getOrDefault(name.toLowerCase(Locale.ROOT), List.of());
    }
}
