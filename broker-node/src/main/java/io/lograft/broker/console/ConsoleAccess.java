package io.lograft.broker.console;

import io.lograft.broker.http.WebRequest;
import java.net.InetAddress;
import java.util.stream.Stream;

/**
 * Decides which visitors may see the console, or make changes in it, without signing in. A page of another site runs in
 * the operator's browser, too, so the client's address alone says too little. Pure.
 *
 * @param listenerHost as it is configured; empty for all interfaces
 */
public record ConsoleAccess(boolean isEnabled, String listenerHost) {

    /** Another site can point its own name at 127.0.0.1, and would read pages that only this machine is to reach. */
    boolean mayRead(WebRequest request) {
        boolean isForAll = listenerHost.isEmpty() || listenerHost.matches("[0.:\\[\\]]+");
        return isForAll
                || request.link().isEncrypted()
                || !request.link().server().isLoopbackAddress()
                || isOwnName(request);
    }

    /** A proxy on this machine speaks for browsers anywhere. */
    boolean mayChange(WebRequest request) {
        boolean isProxied = Stream.of("Forwarded", "X-Forwarded-For", "X-Real-IP", "Via")
                .anyMatch(name -> request.header(name).isPresent());
        InetAddress client = request.link().client();
        boolean isLocal =
                client.isLoopbackAddress() || client.equals(request.link().server());
        return isLocal && isOwnName(request) && !isProxied;
    }

    /** Browsers name the page that sends a POST. */
    boolean isFromConsole(WebRequest request) {
        return ((request.link().isEncrypted() ? "https://" : "http://") + host(request))
                .equals(request.header("Origin").orElse(""));
    }

    static String host(WebRequest request) {
        return request.header("Host").orElse("");
    }

    private boolean isOwnName(WebRequest request) {
        String name = host(request).replaceFirst(":[0-9]+$", "");
        try {
            // Any other address is that of a forwarder, which serves browsers elsewhere.
            InetAddress named = InetAddress.ofLiteral(name);
            return named.isLoopbackAddress() || named.equals(request.link().server());
        } catch (IllegalArgumentException noAddress) {
            return name.equalsIgnoreCase("localhost") || (!name.isEmpty() && name.equalsIgnoreCase(listenerHost));
        }
    }
}
