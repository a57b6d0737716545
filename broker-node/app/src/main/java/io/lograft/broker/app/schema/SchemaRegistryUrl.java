package io.lograft.broker.app.schema;

import java.net.URI;
import java.net.URISyntaxException;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * One URL of a schema registry.
 *
 * @param base the URL without credentials and without a slash at its end
 * @param userInfo {@code USER:PASSWORD}, if the URL had it
 */
public record SchemaRegistryUrl(String base, Optional<String> userInfo) {
    private static final int PORT_MAX = 65_535;

    /** A password may have any character, so the credentials end at the last {@code @}. */
    private static final Pattern PARTS = Pattern.compile("(?s)(https?://)(?:([^/:]*(?::.*)?)@)?(.*)");

    /** URI finds no host in a name with an underscore, as containers have. */
    private static final Pattern AUTHORITY = Pattern.compile("(?:[\\w.~-]+|\\[[\\w:.%]+])(?::\\d{0,5})?");

    /** Parses URLs with commas between them. Throws IllegalArgumentException, whose message has no password. */
    public static List<SchemaRegistryUrl> parseAll(String urls) {
        return Stream.of(urls.split(",(?=\\s*\\w+://)", -1))
                .map(url -> parse(url.strip()))
                .toList();
    }

    private static SchemaRegistryUrl parse(String url) {
        Matcher parts = PARTS.matcher(url);
        if (!parts.matches()) {
            throw wrongForm();
        }
        URI uri;
        try {
            uri = new URI(parts.group(1) + parts.group(3));
        } catch (URISyntaxException malformed) {
            throw new IllegalArgumentException("the URL is malformed: " + malformed.getReason());
        }
        if (uri.getRawAuthority() == null
                || !AUTHORITY.matcher(uri.getRawAuthority()).matches()
                || uri.getPort() > PORT_MAX
                || uri.getRawPath().contains(",")
                || uri.getRawQuery() != null
                || uri.getRawFragment() != null) {
            throw wrongForm();
        }
        return new SchemaRegistryUrl(
                parts.group(1) + uri.getRawAuthority() + uri.getRawPath().replaceAll("/+$", ""),
                Optional.ofNullable(parts.group(2)).map(SchemaRegistryUrl::decoded));
    }

    /** A plus sign stands for itself, and so does a percent sign that begins no code. */
    private static String decoded(String userInfo) {
        return URLDecoder.decode(
                userInfo.replaceAll("%(?!\\p{XDigit}{2})", "%25").replace("+", "%2B"), StandardCharsets.UTF_8);
    }

    private static IllegalArgumentException wrongForm() {
        return new IllegalArgumentException("the URL must be http://HOST[:PORT][/PATH], or the same with https");
    }

    @Override
    public String toString() {
        return base;
    }
}
