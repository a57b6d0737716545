package io.lograft.broker.http;

import io.lograft.broker.access.BrokerAuthorizer;
import io.lograft.broker.access.Caller;
import io.lograft.broker.access.CallerIdentity;
import io.lograft.broker.access.RequestFailedException;
import io.lograft.broker.access.login.CertificateAuthenticator;
import io.lograft.broker.access.login.CredentialAuthenticator;
import io.lograft.broker.access.login.IdTokenCheck;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Authenticates an HTTP request by its {@code authorization} header, the console's session cookie, or a client
 * certificate. Blocks while a password is checked. Failures are {@link RequestFailedException}s. Thread-safe.
 */
public final class HttpAuthenticator {
    private static final String COOKIE_ATTRIBUTES = "; Path=/; Secure; HttpOnly; SameSite=Strict";

    private final CredentialAuthenticator credentialAuth;
    private final BrokerAuthorizer authorizer;
    private final Optional<CertificateAuthenticator> certificateAuth;
    private final ConsoleSessions sessions;

    public HttpAuthenticator(
            ConsoleSessions sessions,
            CredentialAuthenticator credentialAuth,
            Optional<CertificateAuthenticator> certificateAuth) {
        this.sessions = sessions;
        this.credentialAuth = credentialAuth;
        this.authorizer = credentialAuth.authorizer();
        this.certificateAuth = certificateAuth;
    }

    public boolean isEnforcing() {
        return authorizer.isEnforcing();
    }

    public Caller caller(WebRequest request) {
        return Caller.uncounted(authorizer, authenticate("http", request, cookie(request)), "", request.path(), false);
    }

    /**
     * Authenticates without the console's cookie, for a port that web pages must not use. Browsers send that cookie to
     * all ports of a host.
     */
    public CallerIdentity withoutCookie(String protocol, WebRequest request) {
        return authenticate(protocol, request, Optional.empty());
    }

    private CallerIdentity authenticate(String protocol, WebRequest request, Optional<String> cookie) {
        return admit(protocol, request, () -> identify(request, cookie));
    }

    private CallerIdentity admit(
            String protocol, WebRequest request, Supplier<CompletableFuture<CallerIdentity>> steps) {
        try {
            return credentialAuth.admit(protocol, request.link().host(), steps).join();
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
                .map(tls -> cookie.flatMap(sessions::find)
                        .map(who -> who.at(link.host()))
                        .orElseGet(() -> certificateAuth.orElseThrow().identify(tls, link.host())))
                .orElse(CallerIdentity.anonymous(link.host())));
    }

    /** Returns the Set-Cookie header for the password or token that the request has shown. A certificate is shown each time. */
    public String beginSession(WebRequest request, CallerIdentity who) {
        if (who.isAnonymous() || request.header("Authorization").isEmpty()) {
            throw RequestFailedException.unauthenticated("signing in needs a password or a token, over https");
        }
        return cookieStart() + sessions.signIn(cookie(request), who) + COOKIE_ATTRIBUTES;
    }

    /**
     * Like {@link #beginSession}, for a request whose bearer token is an OpenID Connect ID token. No other request accepts
     * such a token.
     *
     * @param nonceSecret the text from which the browser has made the token's nonce
     */
    public String beginSessionByIdToken(WebRequest request, String clientId, String nonceSecret) {
        String token = request.header("Authorization").orElse("").replaceFirst("(?i)^Bearer +", "");
        Optional<String> renewedUser =
                cookie(request).flatMap(sessions::findRenewable).map(CallerIdentity::name);
        IdTokenCheck check = new IdTokenCheck(clientId, nonceSecret, renewedUser);
        WebRequest.Link link = request.link();
        return beginSession(
                request,
                admit("http", request, () -> credentialAuth.byIdToken(token, check, link.isEncrypted(), link.host())));
    }

    /** Returns the Set-Cookie header that removes the cookie. */
    public String endSession(WebRequest request) {
        cookie(request).ifPresent(sessions::end);
        return cookieStart() + "; Max-Age=0" + COOKIE_ATTRIBUTES;
    }

    /** The cookie is named after the cluster, as browsers send it to all ports of a host. */
    private String cookieStart() {
        return "__Host-lograft-"
                + Integer.toHexString(authorizer.image().clusterId().hashCode()) + "=";
    }

    private Optional<String> cookie(WebRequest request) {
        String cookieStart = cookieStart();
        return request.values("Cookie").stream()
                .flatMap(line -> Stream.of(line.split("; *", -1)))
                .filter(pair -> pair.startsWith(cookieStart))
                .map(pair -> pair.substring(cookieStart.length()))
                .findFirst();
    }
}
