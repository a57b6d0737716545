package io.lograft.broker.app.schema;

import java.net.URI;
import java.net.URISyntaxException;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * One URL of a schema registry.
 *
 * @param base the URL without credentials and without a slash at its end
 * @param userInfo {@code USER:PASSWORD}, if the URL had it
 */
public record RegistryAddress(String base, Optional<String> userInfo) {
    private static final int PORT_MAX = 65_535;

    /** Parses URLs with commas between them. Throws IllegalArgumentException, whose message has no password. */
    public static List<RegistryAddress> parseAll(String urls) {
        return Stream.of(urls.split(",", -1)).map(url -> parse(url.strip())).toList();
    }

    private static RegistryAddress parse(String url) {
        URI uri;
        try {
            uri = new URI(url);
        } catch (URISyntaxException malformed) {
            throw new IllegalArgumentException("the URL is malformed: " + malformed.getReason());
        }
        // The authority is split here, because URI finds no host in a name with an underscore, as containers have.
        String authority = uri.getRawAuthority();
        if (!("http".equals(uri.getScheme()) || "https".equals(uri.getScheme()))
                || authority == null
                || uri.getPort() > PORT_MAX
                || uri.getRawQuery() != null
                || uri.getRawFragment() != null) {
            throw new IllegalArgumentException("the URL must be http://HOST[:PORT][/PATH], or the same with https");
        }
        int at = authority.lastIndexOf('@');
        return new RegistryAddress(
                uri.getScheme() + "://" + authority.substring(at + 1)
                        + uri.getRawPath().replaceAll("/+$", ""),
                at < 0
                        ? Optional.empty()
                        : Optional.of(uri.getAuthority()
                                .substring(0, uri.getAuthority().lastIndexOf('@'))));
    }

    @Override
    public String toString() {
        return base;
    }
}
