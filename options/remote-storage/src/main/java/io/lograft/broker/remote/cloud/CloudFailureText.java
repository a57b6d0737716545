package io.lograft.broker.remote.cloud;

import java.net.ConnectException;
import java.net.NoRouteToHostException;
import java.net.SocketTimeoutException;
import java.net.UnknownHostException;
import java.security.cert.CertificateException;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javax.net.ssl.SSLException;
import org.apache.hc.core5.http.NoHttpResponseException;

/** The parts of a failed call's message that are the same for every store behind HTTP. */
public final class CloudFailureText {
    public static final String TOO_LONG = "the call took too long, and was given up";
    public static final String CLOCKS_DIFFER = "the clocks of this broker and of the store differ too much";
    public static final String NO_CONTINUATION = "the store does not say where the listing continues";

    private static final int QUOTE_LENGTH_MAX = 500;
    private static final int CAUSES_MAX = 20;

    /** The scheme, and the host with its port. The rest of a URL may have a password or a signature. */
    private static final Pattern ORIGIN = Pattern.compile("(https?://)(?:[^/?#]*@)?([^/?#]+)");

    private CloudFailureText() {}

    /**
     * Explains a failure of the network or of TLS, and returns empty for any other.
     *
     * @param settings the names of the settings that choose the store's host
     */
    public static Optional<String> ofConnection(Throwable failure, String settings) {
        String advice = "check " + settings;
        if (has(failure, SocketTimeoutException.class)) {
            return Optional.of("the store did not answer in time");
        } else if (has(failure, NoHttpResponseException.class)) {
            return Optional.of("the store, or a load balancer before it, closed the connection without an answer");
        } else if (has(failure, UnknownHostException.class)) {
            return Optional.of("the host is unknown; " + advice);
        } else if (has(failure, ConnectException.class) || has(failure, NoRouteToHostException.class)) {
            return Optional.of("cannot connect; start the store, or " + advice);
        } else if (has(failure, CertificateException.class)) {
            return Optional.of("the store's certificate is not trusted: " + innermost(failure)
                    + "; for a CA of your own, give the broker -Djavax.net.ssl.trustStore=FILE");
        } else if (has(failure, SSLException.class)) {
            return Optional.of("TLS failed: " + innermost(failure) + "; " + advice);
        }
        return Optional.empty();
    }

    /**
     * Explains a redirect, and returns empty for any other answer.
     *
     * @param location the answer's header {@code Location}
     */
    public static Optional<String> ofRedirect(int status, Optional<String> location) {
        return location.filter(_ -> status / 100 == 3).map(url -> {
            Matcher origin = ORIGIN.matcher(url);
            String target = origin.lookingAt() ? origin.group(1) + origin.group(2) : "another path";
            return "it redirects to " + target + " (status " + status + "), and redirects are not followed";
        });
    }

    public static boolean has(Throwable failure, Class<? extends Throwable> kind) {
        return find(failure, kind).isPresent();
    }

    /** Returns the failure or the first of its causes that is of this kind. */
    public static <T extends Throwable> Optional<T> find(Throwable failure, Class<T> kind) {
        return causes(failure).filter(kind::isInstance).map(kind::cast).findFirst();
    }

    /** Returns the message of the last cause. */
    public static String innermost(Throwable failure) {
        Throwable cause = causes(failure).toList().getLast();
        return Objects.requireNonNullElse(cause.getMessage(), cause.getClass().getSimpleName());
    }

    private static Stream<Throwable> causes(Throwable failure) {
        return Stream.iterate(failure, Objects::nonNull, Throwable::getCause).limit(CAUSES_MAX);
    }

    /** Makes a text that a server may have written fit into one line of a log. */
    public static String oneLine(String text) {
        String line = text.replaceAll("[\\s\\p{Cc}]+", " ");
        return line.length() > QUOTE_LENGTH_MAX ? line.substring(0, QUOTE_LENGTH_MAX) + "…" : line;
    }
}
