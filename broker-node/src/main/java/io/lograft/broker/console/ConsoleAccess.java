package io.lograft.broker.console;

import com.sun.net.httpserver.Headers;
import java.net.InetAddress;
import java.util.Objects;
import java.util.stream.Stream;

/**
 * Decides which visitors may see the console, or make changes in it, without signing in. A page of another site runs in
 * the operator's browser, too, so the client's address alone says too little. Pure.
 *
 * @param listenerHost as it is configured; empty for all interfaces
 */
public record ConsoleAccess(boolean isEnabled, String listenerHost) {

    /** Both ends of a connection, and the headers of a request on it. */
    record Visit(InetAddress client, InetAddress server, Headers headers, boolean isEncrypted) {
        String host() {
            return Objects.toString(headers.getFirst("Host"), "");
        }

        boolean isLocal() {
            return client.isLoopbackAddress() || client.equals(server);
        }
    }

    /** Another site can point its own name at 127.0.0.1, and would read pages that only this machine is to reach. */
    boolean mayRead(Visit visit) {
        boolean isForAll = listenerHost.isEmpty() || listenerHost.matches("[0.:\\[\\]]+");
        return isForAll || visit.isEncrypted() || !visit.server().isLoopbackAddress() || isOwnName(visit);
    }

    /** A proxy on this machine speaks for browsers anywhere. */
    boolean mayChange(Visit visit) {
        boolean isProxied =
                Stream.of("Forwarded", "X-Forwarded-For", "X-Real-IP", "Via").anyMatch(visit.headers()::containsKey);
        return visit.isLocal() && isOwnName(visit) && !isProxied;
    }

    /** Browsers name the page that sends a POST. */
    boolean isFromConsole(Visit visit) {
        return ((visit.isEncrypted() ? "https://" : "http://") + visit.host())
                .equals(visit.headers().getFirst("Origin"));
    }

    private boolean isOwnName(Visit visit) {
        String name = visit.host().replaceFirst(":[0-9]+$", "");
        try {
            // Any other address is that of a forwarder, which serves browsers elsewhere.
            InetAddress named = InetAddress.ofLiteral(name);
            return named.isLoopbackAddress() || named.equals(visit.server());
        } catch (IllegalArgumentException noAddress) {
            return name.equalsIgnoreCase("localhost") || (!name.isEmpty() && name.equalsIgnoreCase(listenerHost));
        }
    }
}
