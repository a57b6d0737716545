package io.lograft.broker.http;

import com.sun.net.httpserver.HttpExchange;
import io.lograft.access.Operation;
import io.lograft.access.Resource;
import io.lograft.broker.access.Caller;
import io.lograft.broker.access.Gatekeeper;
import io.lograft.broker.access.Identity;
import io.lograft.broker.access.Refusal;
import io.lograft.broker.access.RefusedException;
import io.lograft.broker.access.login.BrokerCertificates;
import io.lograft.broker.access.login.Logins;
import io.lograft.broker.transport.Origins;
import io.lograft.model.BrokerId;
import io.lograft.model.ErrorCode;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;

/**
 * Identifies the sender of an HTTP request: by {@code authorization}, by the console's cookie, or by a certificate.
 * Blocks while a password is checked; refusals are {@link RefusedException}s. Safe for use by several threads.
 */
public final class Visitors {
    private static final long SESSION_MS = 12 * 3_600_000;
    private static final int SESSIONS_OF_USER_MAX = 32;
    private static final String COOKIE_TRAITS = "; Path=/; Secure; HttpOnly; SameSite=Strict";

    private record Session(Identity who, long untilMs) {}

    private final Logins logins;
    private final Gatekeeper gatekeeper;
    private final Optional<BrokerCertificates> certificates;
    private final Origins origins;
    private final String cookieStart;
    private final Map<String, Session> sessions = new ConcurrentHashMap<>();

    /** The cookie is named after the broker, as browsers send it to all ports of a host. */
    public Visitors(BrokerId self, Logins logins, Optional<BrokerCertificates> certificates, Origins origins) {
        this.logins = logins;
        this.gatekeeper = logins.gatekeeper();
        this.certificates = certificates;
        this.origins = origins;
        this.cookieStart = "__Host-lograft-" + self + "=";
    }

    /** The status that says the same as a refusal. */
    public static int status(ErrorCode code) {
        return switch (code) {
            case UNAUTHENTICATED -> 401;
            case TOPIC_AUTHORIZATION_FAILED, GROUP_AUTHORIZATION_FAILED, CLUSTER_AUTHORIZATION_FAILED -> 403;
            default -> code.isRetriable() ? 503 : 400;
        };
    }

    public boolean isEnforcing() {
        return gatekeeper.isEnforcing();
    }

    public Origins.Origin origin(HttpExchange exchange) {
        return origins.of(exchange.getRemoteAddress(), exchange.getLocalAddress());
    }

    public Caller caller(HttpExchange exchange) {
        Origins.Origin origin = origin(exchange);
        try {
            Identity who = logins.admit("http", origin.host(), () -> identify(exchange, origin))
                    .join();
            return new Caller(gatekeeper, who, "", exchange.getRequestURI().getPath(), false);
        } catch (CompletionException failed) {
            throw new RefusedException(RefusedException.in(failed));
        }
    }

    /** Metrics name topics and groups. */
    public void admitToMetrics(HttpExchange exchange) {
        caller(exchange).refusal(Operation.DESCRIBE, Resource.CLUSTER).ifPresent(Refusal::raise);
    }

    private CompletableFuture<Identity> identify(HttpExchange exchange, Origins.Origin origin) {
        String header = exchange.getRequestHeaders().getFirst("Authorization");
        if (logins.isMeant(header, origin.session().isPresent())) {
            return logins.byHeader(header, origin.session().isPresent(), origin.host());
        }
        return CompletableFuture.completedFuture(origin.session()
                .map(tls -> cookie(exchange)
                        .map(sessions::get)
                        .filter(this::lasts)
                        .map(session -> session.who().at(origin.host()))
                        .orElseGet(() -> certificates.orElseThrow().identify(tls, origin.host())))
                .orElse(Identity.anonymous(origin.host())));
    }

    /** Gives a cookie for the password or token that the request has shown. A certificate is shown each time. */
    public void beginSession(HttpExchange exchange, Identity who) {
        if (who.isAnonymous() || !exchange.getRequestHeaders().containsKey("Authorization")) {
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
        exchange.getResponseHeaders().add("Set-Cookie", cookieStart + key + COOKIE_TRAITS);
    }

    public void endSession(HttpExchange exchange) {
        cookie(exchange).ifPresent(sessions::remove);
        exchange.getResponseHeaders().add("Set-Cookie", cookieStart + "; Max-Age=0" + COOKIE_TRAITS);
    }

    private boolean lasts(Session session) {
        return gatekeeper.clock().nowMs() < session.untilMs();
    }

    private Optional<String> cookie(HttpExchange exchange) {
        return exchange.getRequestHeaders().getOrDefault("Cookie", List.of()).stream()
                .flatMap(line -> Stream.of(line.split("; *", -1)))
                .filter(pair -> pair.startsWith(cookieStart))
                .map(pair -> pair.substring(cookieStart.length()))
                .findFirst();
    }
}
