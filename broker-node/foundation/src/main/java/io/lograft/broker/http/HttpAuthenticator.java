package io.lograft.broker.http;

import io.lograft.broker.access.BrokerAuthorizer;
import io.lograft.broker.access.Caller;
import io.lograft.broker.access.CallerIdentity;
import io.lograft.broker.access.RequestFailedException;
import io.lograft.broker.access.login.BrokerCertificates;
import io.lograft.broker.access.login.CredentialAuthenticator;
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
 * certificate. Blocks while a password is checked. Failures are {@link RequestFailedException}s. Thread-safe.
 */
public final class HttpAuthenticator {
    private static final long SESSION_MS = 12 * 3_600_000;
    private static final int SESSIONS_PER_USER_MAX = 32;
    private static final String COOKIE_ATTRIBUTES = "; Path=/; Secure; HttpOnly; SameSite=Strict";

    private record Session(CallerIdentity who, long untilMs) {}

    private final CredentialAuthenticator credentialAuth;
    private final BrokerAuthorizer authorizer;
    private final Optional<BrokerCertificates> certificates;
    private final String cookieStart;
    private final Map<String, Session> sessions = new ConcurrentHashMap<>();

    /** The cookie is named after the broker, as browsers send it to all ports of a host. */
    public HttpAuthenticator(
            BrokerId self, CredentialAuthenticator credentialAuth, Optional<BrokerCertificates> certificates) {
        this.credentialAuth = credentialAuth;
        this.authorizer = credentialAuth.authorizer();
        this.certificates = certificates;
        this.cookieStart = "__Host-lograft-" + self + "=";
    }

    public boolean isEnforcing() {
        return authorizer.isEnforcing();
    }

    public Caller caller(WebRequest request) {
        return new Caller(authorizer, authenticate("http", request, cookie(request)), "", request.path(), false);
    }

    /**
     * Authenticates without the console's cookie, for a port that web pages must not use. Browsers send that cookie to
     * all ports of a host.
     */
    public CallerIdentity withoutCookie(String protocol, WebRequest request) {
        return authenticate(protocol, request, Optional.empty());
    }

    private CallerIdentity authenticate(String protocol, WebRequest request, Optional<String> cookie) {
        try {
            return credentialAuth
                    .admit(protocol, request.link().host(), () -> identify(request, cookie))
                    .join();
        } catch (CompletionException failed) {
            throw new RequestFailedException(RequestFailedException.in(failed));
        }
    }

    private CompletableFuture<CallerIdentity> identify(WebRequest request, Optional<String> cookie) {
        WebRequest.Link link = request.link();
        String header = request.header("Authorization").orElse(null);
        if (credentialAuth.shouldUseHeader(header, link.isEncrypted())) {
            return credentialAuth.byHeader(header, link.isEncrypted(), link.host());
        }
        return CompletableFuture.completedFuture(link.session()
                .map(tls -> cookie.map(sessions::get)
                        .filter(this::isUnexpired)
                        .map(session -> session.who().at(link.host()))
                        .orElseGet(() -> certificates.orElseThrow().identify(tls, link.host())))
                .orElse(CallerIdentity.anonymous(link.host())));
    }

    /**
     * Returns the Set-Cookie header for the password or token that the request has shown. A certificate is shown each
     * time. A new token renews the same user's session under its cookie, which other requests may be carrying just now.
     */
    public String beginSession(WebRequest request, CallerIdentity who) {
        if (who.isAnonymous() || request.header("Authorization").isEmpty()) {
            throw RequestFailedException.unauthenticated("signing in needs a password or a token, over https");
        }
        long wallMs = authorizer.clock().wallMs();
        sessions.values()
                .removeIf(session -> !isUnexpired(session) || session.who().expiresMs() <= wallMs);
        Optional<String> former = cookie(request);
        String key =
                former.filter(known -> renews(who, sessions.get(known))).orElseGet(CredentialAuthenticator::randomText);
        former.filter(replaced -> !replaced.equals(key)).ifPresent(sessions::remove);
        sessions.entrySet().stream()
                .filter(each -> !each.getKey().equals(key)
                        && each.getValue().who().name().equals(who.name()))
                .sorted(Comparator.comparingLong(each -> -each.getValue().untilMs()))
                .skip(SESSIONS_PER_USER_MAX - 1)
                .forEach(oldest -> sessions.remove(oldest.getKey()));
        sessions.put(key, new Session(who, authorizer.clock().nowMs() + SESSION_MS));
        return cookieStart + key + COOKIE_ATTRIBUTES;
    }

    /** A session that has ended, as by a changed password, must not come back for someone who has copied its cookie. */
    private boolean renews(CallerIdentity who, Session former) {
        return former != null
                && who.proof() == CallerIdentity.Proof.TOKEN
                && former.who().proof() == CallerIdentity.Proof.TOKEN
                && former.who().name().equals(who.name())
                && authorizer.checkCredentials(former.who()).isEmpty();
    }

    /** Returns the Set-Cookie header that removes the cookie. */
    public String endSession(WebRequest request) {
        cookie(request).ifPresent(sessions::remove);
        return cookieStart + "; Max-Age=0" + COOKIE_ATTRIBUTES;
    }

    private boolean isUnexpired(Session session) {
        return authorizer.clock().nowMs() < session.untilMs();
    }

    private Optional<String> cookie(WebRequest request) {
        return request.values("Cookie").stream()
                .flatMap(line -> Stream.of(line.split("; *", -1)))
                .filter(pair -> pair.startsWith(cookieStart))
                .map(pair -> pair.substring(cookieStart.length()))
                .findFirst();
    }
}
