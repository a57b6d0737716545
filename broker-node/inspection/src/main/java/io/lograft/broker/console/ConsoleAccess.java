package io.lograft.broker.console;

import io.lograft.broker.http.WebRequest;
import java.net.InetAddress;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Decides which visitors may see the console, or make changes in it, without signing in. A page of another site runs in
 * the operator's browser, too, so the client's address alone says too little. Such a page can also point its own DNS
 * name at the broker, and then counts as the console's own: only the name in the request tells it apart. Pure.
 *
 * @param listenerHost as it is configured; empty for all interfaces
 * @param advertisedHost where clients reach this broker
 * @param allowedHosts further names of the console; {@code *} for any
 * @param takesRemoteChanges browsers on other machines may make changes, too
 */
public record ConsoleAccess(
        boolean isEnabled,
        String listenerHost,
        String advertisedHost,
        List<String> allowedHosts,
        boolean takesRemoteChanges) {
    static final String WHO_CHANGES = "changes are allowed only from a browser on the broker's machine, after signing"
            + " in, or with console.remote.changes.enable=true";

    /** Names that cannot be registered on the internet, such as those of containers and of Kubernetes' services. */
    private static final Pattern PRIVATE_NAME =
            Pattern.compile("[^.]+|.+\\.(localhost|internal|svc|cluster\\.local|home\\.arpa)");

    /** False if a web page may have pointed its own DNS name at this broker. */
    public boolean mayRead(WebRequest request) {
        // The browser has checked the name against the broker's certificate.
        if (request.link().isEncrypted() || isOwnName(request) || isListed(request) || allowedHosts.contains("*")) {
            return true;
        }
        boolean isForAll = listenerHost.isEmpty() || listenerHost.matches("[0.:\\[\\]]+");
        boolean isForOthers = isForAll || !request.link().server().isLoopbackAddress();
        return isForOthers && (isSafeName(request) || !isBrowser(request));
    }

    /** A proxy on this machine speaks for browsers anywhere. */
    boolean mayChange(WebRequest request) {
        if (takesRemoteChanges) {
            return isOwnName(request) || isListed(request) || isSafeName(request);
        }
        boolean isProxied = Stream.of("Forwarded", "X-Forwarded-For", "X-Real-IP", "Via")
                .anyMatch(name -> request.header(name).isPresent());
        InetAddress client = request.link().client();
        boolean isLocal =
                client.isLoopbackAddress() || client.equals(request.link().server());
        return isLocal && isOwnName(request) && !isProxied;
    }

    /** Browsers name the page that sends a POST. Behind a proxy that ends TLS, that page has https. */
    boolean isFromConsole(WebRequest request) {
        String origin = request.header("Origin").orElse("");
        return origin.equals("https://" + host(request))
                || (!request.link().isEncrypted() && origin.equals("http://" + host(request)));
    }

    /** Another page cannot read the answers to its GETs, but could keep the broker busy with searches. */
    static boolean isFromOtherPage(WebRequest request) {
        return request.header("Sec-Fetch-Site")
                .filter(site -> !site.equals("same-origin") && !site.equals("none"))
                .isPresent();
    }

    static String host(WebRequest request) {
        return request.header("Host").orElse("");
    }

    /** Scripts are served under any name. A page can change these headers, but cannot have the second left out. */
    private static boolean isBrowser(WebRequest request) {
        return request.header("User-Agent").orElse("").startsWith("Mozilla/")
                || request.header("Accept-Language").isPresent();
    }

    private boolean isOwnName(WebRequest request) {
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

    /** True if no stranger decides where the name points. */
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
