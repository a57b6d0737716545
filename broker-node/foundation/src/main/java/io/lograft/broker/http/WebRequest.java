package io.lograft.broker.http;

import java.net.InetAddress;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import javax.net.ssl.SSLSession;

/**
 * A complete HTTP request.
 *
 * @param path with its escapes decoded
 * @param rawPath as it was sent
 * @param query the part behind the question mark as it was sent; empty if there is none
 * @param headers by their names in lower case
 * @param body read as UTF-8
 */
public record WebRequest(
        String method,
        String path,
        String rawPath,
        String query,
        Map<String, List<String>> headers,
        String body,
        Link link) {

    /** Both ends of a connection, and its TLS session if it has one. */
    public record Link(InetAddress client, InetAddress server, Optional<SSLSession> session) {
        public String host() {
            return client.getHostAddress();
        }

        public boolean isEncrypted() {
            return session.isPresent();
        }
    }

    /** True for GET and HEAD. */
    public boolean isRead() {
        return Routes.READS.contains(method);
    }

    /** The first value of a header. */
    public Optional<String> header(String name) {
        return values(name).stream().findFirst();
    }

    public List<String> values(String name) {
        return headers.getOrDefault(name.toLowerCase(Locale.ROOT), List.of());
    }
}
