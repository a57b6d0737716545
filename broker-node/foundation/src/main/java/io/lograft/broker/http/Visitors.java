package io.lograft.broker.http;

import io.lograft.broker.access.Caller;
import io.lograft.broker.access.Gatekeeper;
import io.lograft.broker.access.Identity;
import io.lograft.broker.access.RefusedException;
import io.lograft.broker.access.login.BrokerCertificates;
import io.lograft.broker.access.login.Logins;
import io.lograft.model.BrokerId;
import java.util.Comparator;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;

/**
 * Authenticates an HTTP request by its {@code authorization} header, the console's session cookie, or a client
 * certificate. Blocks while a password is checked. Failures are {@link RefusedException}s. Thread-safe.
 */
public final class Visitors {
    private static final long SESSION_MS = 12 * 3_600_000;
    private static final int SESSIONS_OF_USER_MAX = 32;
    private static final String COOKIE_TRAITS = "; Path=/; Secure; HttpOnly; SameSite=Strict";

    private record Session(Identity who, long untilMs) {}

    private final Logins logins;
    private final Gatekeeper gatekeeper;
    private final Optional<BrokerCertificates> certificates;
    private final String cookieStart;
    private final Map<String, Session> sessions = new ConcurrentHashMap<>();

    /** The cookie is named after the broker, as browsers send it to all ports of a host. */
    public Visitors(BrokerId self, Logins logins, Optional<BrokerCertificates> certificates) {
        this.logins = logins;
        this.gatekeeper = logins.gatekeeper();
        this.certificates = certificates;
        this.cookieStart = "__Host-lograft-" + self + "=";
    }

    public boolean isEnforcing() {
        return gatekeeper.isEnforcing();
    }

    public Caller caller(WebRequest request) {
        return new Caller(gatekeeper, signIn("http", request, cookie(request)), "", request.path(), false);
    }

    /**
     * Authenticates without the console's cookie, for a port that web pages must not use. Browsers send that cookie to
     * all ports of a host.
     */
    public Identity withoutCookie(String protocol, WebRequest request) {
        return signIn(protocol, request, Optional.empty());
    }

    private Identity signIn(String protocol, WebRequest request, Optional<String> cookie) {
        try {
            return logins.admit(protocol, request.link().host(), () -> identify(request, cookie))
                    .join();
        } catch (CompletionException failed) {
            throw new RefusedException(RefusedException.in(failed));
        }
    }

    private CompletableFuture<Identity> identify(WebRequest request, Optional<String> cookie) {
        WebRequest.Link link = request.link();
        String header = request.header("Authorization").orElse(null);
        if (logins.isMeant(header, link.isEncrypted())) {
            return logins.byHeader(header, link.isEncrypted(), link.host());
        }
        return CompletableFuture.completedFuture(link.session()
                .map(tls -> cookie.map(sessions::get)
                        .filter(this::lasts)
                        .map(session -> session.who().at(link.host()))
                        .orElseGet(() -> certificates.orElseThrow().identify(tls, link.host())))
                .orElse(Identity.anonymous(link.host())));
    }

    /** Returns the Set-Cookie header for the password or token that the request has shown. A certificate is shown each time. */
    public String beginSession(WebRequest request, Identity who) {
        if (who.isAnonymous() || request.header("Authorization").isEmpty()) {
            throw RefusedException.unauthenticated("signing in needs a password or a token, over https");
        }
        sessions.values().removeIf(session -> !lasts(session));
        sessions.entrySet().stream()
                .filter(each -> each.getValue().who().name().equals(who.name()))
                .sorted(Comparator.comparingLong(each -> -each.getValue().untilMs()))
                .skip(SESSIONS_OF_USER_MAX - 1)
                .forEach(oldest -> sessions.remove(oldest.getKey()));
        String key = Logins.randomText();
        sessions.put(key, new Session(who, gatekeeper.clock().nowMs() + SESSION_MS));
        return cookieStart + key + COOKIE_TRAITS;
    }

    /** Returns the Set-Cookie header that removes the cookie. */
    public String endSession(WebRequest request) {
        cookie(request).ifPresent(sessions::remove);
        return cookieStart + "; Max-Age=0" + COOKIE_TRAITS;
    }

    private boolean lasts(Session session) {
        return gatekeeper.clock().nowMs() < session.untilMs();
    }

    private Optional<String> cookie(WebRequest request) {
        return request.values("Cookie").stream()
                .flatMap(line -> Stream.of(line.split("; *", -1)))
                .filter(pair -> pair.startsWith(cookieStart))
                .map(pair -> pair.substring(cookieStart.length()))
                .findFirst();
    }
}
