package io.lograft.broker.access.login;

import io.lograft.access.Scram;
import io.lograft.access.StoredPassword;
import io.lograft.broker.access.AuditLogger;
import io.lograft.broker.access.BrokerAuthorizer;
import io.lograft.broker.access.CallerIdentity;
import io.lograft.broker.access.RequestFailedException;
import io.lograft.metadata.control.TopicNameAndConfigValidator;
import io.lograft.model.Failure;
import java.nio.charset.StandardCharsets;
import java.security.SecureRandom;
import java.util.Arrays;
import java.util.Base64;
import java.util.HexFormat;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;

/**
 * Authenticates users by password or token, for all protocols. The checks run on worker threads. Successes are cached,
 * because gRPC and HTTP send the credentials with every call. Failures are {@link RequestFailedException}s.
 * Thread-safe.
 */
public final class CredentialAuthenticator {
    static final String INVALID_CREDENTIALS = "the user's name or the password is wrong";

    private static final int CACHE_ENTRIES_MAX = 10_000;
    /** The groups of a token can be a thousand times as large as the rest of its identity. */
    private static final int CACHED_GROUP_CHARS_MAX = 2 << 20;

    private static final long CACHE_TTL_MS = 300_000;
    private static final int SECRET_BYTES = 32;
    private static final SecureRandom RANDOM = new SecureRandom();

    private record CachedLogin(CallerIdentity who, long untilMs) {}

    private final BrokerAuthorizer authorizer;
    private final Optional<JwtAuthenticator> tokens;
    private final CredentialCheckQueue<CallerIdentity> forPasswords;
    private final CredentialCheckQueue<CallerIdentity> forTokens;
    private final Executor afterFailure;
    private final byte[] secret = randomText().getBytes(StandardCharsets.UTF_8);
    /** Successful logins, indexed by an HMAC of the credentials so that no password stays on the heap. */
    private final Map<String, CachedLogin> cache = new ConcurrentHashMap<>();

    private final AtomicLong cachedGroupChars = new AtomicLong();

    /** Creates an authenticator that reports failures without a delay. */
    public CredentialAuthenticator(
            BrokerAuthorizer authorizer,
            Optional<JwtAuthenticator> tokens,
            Executor passwordWorker,
            Executor tokenWorker) {
        this(authorizer, tokens, passwordWorker, tokenWorker, Runnable::run);
    }

    /**
     * Tokens have a worker of their own, since their issuer may not answer.
     *
     * @param afterFailure runs the refusal of a wrong password or token, after a delay
     */
    public CredentialAuthenticator(
            BrokerAuthorizer authorizer,
            Optional<JwtAuthenticator> tokens,
            Executor passwordWorker,
            Executor tokenWorker,
            Executor afterFailure) {
        this.afterFailure = afterFailure;
        this.authorizer = authorizer;
        this.tokens = tokens;
        this.forPasswords = new CredentialCheckQueue<>(passwordWorker);
        this.forTokens = new CredentialCheckQueue<>(tokenWorker);
    }

    /** A text that cannot be guessed. */
    public static String randomText() {
        byte[] bytes = new byte[SECRET_BYTES];
        RANDOM.nextBytes(bytes);
        return HexFormat.of().formatHex(bytes);
    }

    public BrokerAuthorizer authorizer() {
        return authorizer;
    }

    boolean acceptsTokens() {
        return tokens.isPresent();
    }

    /**
     * Completes an authentication: accepts the identity that the steps produce unless it is blocked, and audits the
     * result.
     */
    public CompletableFuture<CallerIdentity> admit(
            String protocol, String host, Supplier<CompletableFuture<CallerIdentity>> steps) {
        return CompletableFuture.completedFuture(steps)
                .thenCompose(Supplier::get)
                .thenApply(who -> {
                    authorizer.checkCredentials(who).ifPresent(RequestFailedException::raise);
                    return who;
                })
                .whenComplete((who, failure) -> {
                    if (failure != null) {
                        failed(protocol, host, RequestFailedException.in(failure));
                    } else if (!who.isAnonymous() && !who.isBroker()) {
                        authorizer.audit().write(AuditLogger.Event.LOGIN, who, "protocol", protocol);
                    }
                });
    }

    /** Audits a failed authentication, unless the broker merely has no metadata yet. */
    public void failed(String protocol, String host, Failure why) {
        if (!authorizer.lackOfMetadata().equals(Optional.of(why))) {
            authorizer
                    .audit()
                    .write(
                            AuditLogger.Event.LOGIN_FAILED,
                            CallerIdentity.anonymous(host),
                            "protocol",
                            protocol,
                            "reason",
                            why.message());
        }
    }

    /**
     * Returns whether to authenticate by the {@code authorization} header. It is ignored on a permitted plaintext
     * connection, where it may be meant for a proxy.
     */
    public boolean shouldUseHeader(String header, boolean isEncrypted) {
        return header != null && (isEncrypted || authorizer.isEnforcing());
    }

    /** Authenticates by a Basic or Bearer {@code authorization} header. */
    public CompletableFuture<CallerIdentity> byHeader(String header, boolean isEncrypted, String host) {
        requireTls(isEncrypted);
        String[] words = header.strip().split(" +", 2);
        if (words.length == 2 && words[0].equalsIgnoreCase("Bearer")) {
            return delayFailure(byToken(words[1], host));
        }
        String[] basic = words.length == 2 && words[0].equalsIgnoreCase("Basic")
                ? new String(base64(words[1]), StandardCharsets.UTF_8).split(":", 2)
                : new String[0];
        if (basic.length != 2) {
            throw RequestFailedException.unauthenticated(
                    "authorization is \"Basic\" with USER:PASSWORD in Base64, or \"Bearer\" with a token");
        }
        return delayFailure(byPassword(basic[0], basic[1], host));
    }

    /** Delays a failed result to slow down guessing, without blocking a thread. */
    public <T> CompletableFuture<T> delayFailure(CompletableFuture<T> authentication) {
        return authentication.exceptionallyComposeAsync(CompletableFuture::failedFuture, afterFailure);
    }

    static byte[] base64(String text) {
        try {
            return Base64.getDecoder().decode(text);
        } catch (IllegalArgumentException malformed) {
            throw RequestFailedException.unauthenticated("a part of the sign-in is not Base64");
        }
    }

    CompletableFuture<CallerIdentity> byPassword(String user, String password, String host) {
        return check(forPasswords, "password " + user.length() + " " + user + password, host, () -> {
            // Every mechanism is tried for every name, so that timing does not reveal which users exist.
            for (Scram scram : Scram.values()) {
                StoredPassword stored = passwordOrDecoy(user, scram);
                if (stored.isOf(password)) {
                    return CallerIdentity.of(stored, host);
                }
            }
            throw invalidCredentials(user);
        });
    }

    static RequestFailedException invalidCredentials(String user) {
        return RequestFailedException.unauthenticated(
                "sign-in as '" + TopicNameAndConfigValidator.abbreviate(user) + "' failed: " + INVALID_CREDENTIALS);
    }

    CompletableFuture<CallerIdentity> byToken(String token, String host) {
        JwtAuthenticator issuer = issuer();
        return check(forTokens, "token " + token, host, () -> issuer.identify(token, host));
    }

    /** Authenticates a sign-in at the console by an ID token. The result is not cached. */
    public CompletableFuture<CallerIdentity> byIdToken(
            String token, IdTokenCheck check, boolean isEncrypted, String host) {
        requireTls(isEncrypted);
        JwtAuthenticator issuer = issuer();
        return delayFailure(
                forTokens.check(randomText(), host, () -> issuer.identify(token, Optional.of(check), host)));
    }

    private JwtAuthenticator issuer() {
        return tokens.orElseThrow(() -> RequestFailedException.unauthenticated(
                "this broker accepts no tokens: sasl.oauthbearer.jwks.endpoint.url is not set"));
    }

    private static void requireTls(boolean isEncrypted) {
        if (!isEncrypted) {
            throw RequestFailedException.unauthenticated("passwords and tokens are accepted only over TLS");
        }
    }

    /**
     * Returns the stored password. An unknown user gets a decoy that matches no password, and has the same salt each
     * time.
     */
    StoredPassword passwordOrDecoy(String user, Scram scram) {
        authorizer.lackOfMetadata().ifPresent(RequestFailedException::raise);
        StoredPassword decoy = StoredPassword.of(
                "nobody",
                scram,
                StoredPassword.ITERATIONS_MIN,
                Arrays.copyOf(scram.hmac(secret, "salt " + user), StoredPassword.SALT_BYTES),
                scram.hmac(secret, "decoy"));
        return authorizer.acls().passwords(user).stream()
                .filter(stored -> stored.scram() == scram)
                .findFirst()
                .orElse(decoy);
    }

    private CompletableFuture<CallerIdentity> check(
            CredentialCheckQueue<CallerIdentity> queue,
            String credential,
            String host,
            Supplier<CallerIdentity> slowCheck) {
        String key = HexFormat.of().formatHex(Scram.SHA_256.hmac(secret, credential));
        Optional<CallerIdentity> known = cached(key, host);
        if (known.isPresent()) {
            return CompletableFuture.completedFuture(known.get());
        }
        return queue.check(key, host, () -> addToCache(key, slowCheck.get())).thenApply(who -> who.at(host));
    }

    private Optional<CallerIdentity> cached(String key, String host) {
        return Optional.ofNullable(cache.get(key))
                .filter(last -> authorizer.clock().nowMs() < last.untilMs()
                        && authorizer.checkCredentials(last.who()).isEmpty())
                .map(last -> last.who().at(host));
    }

    private CallerIdentity addToCache(String key, CallerIdentity who) {
        int groupChars = who.groups().text().length();
        if (cache.size() >= CACHE_ENTRIES_MAX || cachedGroupChars.addAndGet(groupChars) > CACHED_GROUP_CHARS_MAX) {
            cache.clear();
            cachedGroupChars.set(groupChars);
        }
        cache.put(key, new CachedLogin(who, authorizer.clock().nowMs() + CACHE_TTL_MS));
        return who;
    }
}
