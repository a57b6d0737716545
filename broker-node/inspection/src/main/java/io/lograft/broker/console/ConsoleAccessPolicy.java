package io.lograft.broker.console;

import io.lograft.broker.http.WebRequest;
import java.net.InetAddress;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Decides which unauthenticated requests may view the web console, or make changes through it. The client's address is
 * not enough, because other sites' pages run in the operator's browser too. With DNS rebinding such a page even counts
 * as same-origin, and only the Host header reveals it. Pure.
 *
 * @param listenerHost as it is configured; empty for all interfaces
 * @param advertisedHost where clients reach this broker
 * @param allowedHosts further host names of the console; {@code *} for any
 * @param takesRemoteChanges whether browsers on other machines may make changes too
 */
public record ConsoleAccessPolicy(
        boolean isEnabled,
        String listenerHost,
        String advertisedHost,
        List<String> allowedHosts,
        boolean takesRemoteChanges) {
    static final String CHANGES_DENIED_MESSAGE =
            "changes are allowed only from a browser on the broker's machine, after signing"
                    + " in, or with console.remote.changes.enable=true";

    /** Names that cannot be registered on the internet, such as those of containers and of Kubernetes' services. */
    private static final Pattern PRIVATE_NAME =
            Pattern.compile("[^.]+|.+\\.(localhost|internal|svc|cluster\\.local|home\\.arpa)");

    /**
     * Returns whether the request may read from the console. It may not if a web page could have pointed its own DNS
     * name at this broker (DNS rebinding).
     */
    public boolean mayRead(WebRequest request) {
        // The browser has checked the name against the broker's certificate.
        if (request.link().isEncrypted() || isLocalName(request) || isListed(request) || allowedHosts.contains("*")) {
            return true;
        }
        boolean isForAll = listenerHost.isEmpty() || listenerHost.matches("[0.:\\[\\]]+");
        boolean isForOthers = isForAll || !request.link().server().isLoopbackAddress();
        return isForOthers && (isSafeName(request) || !isBrowser(request));
    }

    /**
     * Returns whether an unauthenticated request may make changes. A proxied request is not local, because its browser
     * may be anywhere.
     */
    boolean mayChange(WebRequest request) {
        if (takesRemoteChanges) {
            return isLocalName(request) || isListed(request) || isSafeName(request);
        }
        boolean isProxied = Stream.of("Forwarded", "X-Forwarded-For", "X-Real-IP", "Via")
                .anyMatch(name -> request.header(name).isPresent());
        InetAddress client = request.link().client();
        boolean isLocal =
                client.isLoopbackAddress() || client.equals(request.link().server());
        return isLocal && isLocalName(request) && !isProxied;
    }

    static String host(WebRequest request) {
        return request.header("Host").orElse("");
    }

    /**
     * Returns whether a browser sent the request; scripts are served under any host name. A page can change these
     * headers, but cannot omit the second.
     */
    private static boolean isBrowser(WebRequest request) {
        return request.header("User-Agent").orElse("").startsWith("Mozilla/")
                || request.header("Accept-Language").isPresent();
    }

    private boolean isLocalName(WebRequest request) {
        String name = name(request);
        // Any other address is that of a forwarder, which serves browsers elsewhere.
        return address(name)
                .map(named ->
                        named.isLoopbackAddress() || named.equals(request.link().server()))
                .orElse(name.equals("localhost") || (!name.isEmpty() && name.equalsIgnoreCase(listenerHost)));
    }

    private boolean isListed(WebRequest request) {
        return allowedHosts.stream().anyMatch(name(request)::equalsIgnoreCase);
    }

    /** Returns whether the host name is one that an outsider cannot rebind. */
    private boolean isSafeName(WebRequest request) {
        String name = name(request);
        return address(name).isPresent()
                || PRIVATE_NAME.matcher(name).matches()
                || name.equalsIgnoreCase(advertisedHost);
    }

    static String name(WebRequest request) {
        return host(request).replaceFirst("\\.?(:[0-9]+)?$", "").toLowerCase(Locale.ROOT);
    }

    private static Optional<InetAddress> address(String name) {
        try {
            return Optional.of(InetAddress.ofLiteral(name));
        } catch (IllegalArgumentException noAddress) {
            return Optional.empty();
        }
    }
}
