package io.lograft.broker.http;

import com.google.protobuf.ByteString;
import java.net.InetAddress;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import javax.net.ssl.SSLSession;

/**
 * A complete HTTP request.
 *
 * @param path with its escapes decoded
 * @param rawPath as it was sent
 * @param query the part behind the question mark as it was sent; empty if there is none
 * @param headers by their names in lower case
 */
public record WebRequest(
        String method,
        String path,
        String rawPath,
        String query,
        Map<String, List<String>> headers,
        ByteString content,
        Link link) {

    /**
     * Both ends of a connection, and its TLS session if it has one.
     *
     * @param hasInputEnded true once the client has closed its side, which nearly always means that it has left
     */
    public record Link(
            InetAddress client, InetAddress server, Optional<SSLSession> session, BooleanSupplier hasInputEnded) {
        /** Creates a link whose client never disconnects. */
        public Link(InetAddress client, InetAddress server, Optional<SSLSession> session) {
            this(client, server, session, () -> false);
        }

        public String host() {
            return client.getHostAddress();
        }

        public boolean isEncrypted() {
            return session.isPresent();
        }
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
