package io.lograft.broker.access.login;

import io.lograft.access.Scram;
import io.lograft.access.StoredPassword;
import io.lograft.broker.access.Audit;
import io.lograft.broker.access.Gatekeeper;
import io.lograft.broker.access.Identity;
import io.lograft.broker.access.RefusedException;
import io.lograft.metadata.control.TopicRules;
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
import java.util.function.Supplier;

/**
 * Authenticates users by password or token, for all protocols. The checks run on worker threads. Successes are cached,
 * because gRPC and HTTP send the credentials with every call. Failures are {@link RefusedException}s. Thread-safe.
 */
public final class Logins {
    static final String WRONG = "the user's name or the password is wrong";

    private static final int REMEMBERED_MAX = 10_000;
    private static final long REMEMBERED_MS = 300_000;
    private static final int SECRET_BYTES = 32;
    private static final SecureRandom RANDOM = new SecureRandom();

    private record Passed(Identity who, long untilMs) {}

    private final Gatekeeper gatekeeper;
    private final Optional<Tokens> tokens;
    private final LoginQueue<Identity> forPasswords;
    private final LoginQueue<Identity> forTokens;
    private final Executor afterFailure;
    private final byte[] secret = randomText().getBytes(StandardCharsets.UTF_8);
    /** Successful logins, indexed by an HMAC of the credentials so that no password stays on the heap. */
    private final Map<String, Passed> passed = new ConcurrentHashMap<>();

    /** Creates an authenticator that reports failures without a delay. */
    public Logins(Gatekeeper gatekeeper, Optional<Tokens> tokens, Executor passwordWorker, Executor tokenWorker) {
        this(gatekeeper, tokens, passwordWorker, tokenWorker, Runnable::run);
    }

    /**
     * Tokens have a worker of their own, since their issuer may not answer.
     *
     * @param afterFailure runs the refusal of a wrong password or token, after a delay
     */
    public Logins(
            Gatekeeper gatekeeper,
            Optional<Tokens> tokens,
            Executor passwordWorker,
            Executor tokenWorker,
            Executor afterFailure) {
        this.afterFailure = afterFailure;
        this.gatekeeper = gatekeeper;
        this.tokens = tokens;
        this.forPasswords = new LoginQueue<>(passwordWorker);
        this.forTokens = new LoginQueue<>(tokenWorker);
    }

    /** A text that cannot be guessed. */
    public static String randomText() {
        byte[] bytes = new byte[SECRET_BYTES];
        RANDOM.nextBytes(bytes);
        return HexFormat.of().formatHex(bytes);
    }

    public Gatekeeper gatekeeper() {
        return gatekeeper;
    }

    boolean takesTokens() {
        return tokens.isPresent();
    }

    /**
     * Completes an authentication: accepts the identity that the steps produce unless it is blocked, and audits the
     * result.
     */
    public CompletableFuture<Identity> admit(
            String protocol, String host, Supplier<CompletableFuture<Identity>> steps) {
        return CompletableFuture.completedFuture(steps)
                .thenCompose(Supplier::get)
                .thenApply(who -> {
                    gatekeeper.refusalOf(who).ifPresent(RefusedException::raise);
                    return who;
                })
                .whenComplete((who, failure) -> {
                    if (failure != null) {
                        failed(protocol, host, RefusedException.in(failure));
                    } else if (!who.isAnonymous() && !who.isBroker()) {
                        gatekeeper.audit().write(Audit.Event.LOGIN, who, "protocol", protocol);
                    }
                });
    }

    /** Audits a failed authentication, unless the broker merely has no metadata yet. */
    public void failed(String protocol, String host, Failure why) {
        if (!gatekeeper.lackOfMetadata().equals(Optional.of(why))) {
            gatekeeper
                    .audit()
                    .write(
                            Audit.Event.LOGIN_FAILED,
                            Identity.anonymous(host),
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
    public boolean isMeant(String header, boolean isEncrypted) {
        return header != null && (isEncrypted || gatekeeper.isEnforcing());
    }

    /** Authenticates by a Basic or Bearer {@code authorization} header. */
    public CompletableFuture<Identity> byHeader(String header, boolean isEncrypted, String host) {
        if (!isEncrypted) {
            throw RefusedException.unauthenticated("passwords and tokens are accepted only over TLS");
        }
        String[] words = header.strip().split(" +", 2);
        if (words.length == 2 && words[0].equalsIgnoreCase("Bearer")) {
            return slowToFail(byToken(words[1], host));
        }
        String[] basic = words.length == 2 && words[0].equalsIgnoreCase("Basic")
                ? new String(base64(words[1]), StandardCharsets.UTF_8).split(":", 2)
                : new String[0];
        if (basic.length != 2) {
            throw RefusedException.unauthenticated(
                    "authorization is \"Basic\" with USER:PASSWORD in Base64, or \"Bearer\" with a token");
        }
        return slowToFail(byPassword(basic[0], basic[1], host));
    }

    /** Delays a failed result to slow down guessing, without blocking a thread. */
    public <T> CompletableFuture<T> slowToFail(CompletableFuture<T> signIn) {
        return signIn.exceptionallyComposeAsync(CompletableFuture::failedFuture, afterFailure);
    }

    static byte[] base64(String text) {
        try {
            return Base64.getDecoder().decode(text);
        } catch (IllegalArgumentException malformed) {
            throw RefusedException.unauthenticated("a part of the sign-in is not Base64");
        }
    }

    CompletableFuture<Identity> byPassword(String user, String password, String host) {
        return check(forPasswords, "password " + user.length() + " " + user + password, host, () -> {
            // Every mechanism is tried for every name, so that timing does not reveal which users exist.
            for (Scram scram : Scram.values()) {
                StoredPassword stored = passwordOrDecoy(user, scram);
                if (stored.isOf(password)) {
                    return Identity.of(stored, host);
                }
            }
            throw wrong(user);
        });
    }

    static RefusedException wrong(String user) {
        return RefusedException.unauthenticated("sign-in as '" + TopicRules.abbreviate(user) + "' failed: " + WRONG);
    }

    CompletableFuture<Identity> byToken(String token, String host) {
        Tokens issuer = tokens.orElseThrow(() -> RefusedException.unauthenticated(
                "this broker accepts no tokens: sasl.oauthbearer.jwks.endpoint.url is not set"));
        return check(forTokens, "token " + token, host, () -> issuer.identify(token, host));
    }

    /**
     * Returns the stored password. An unknown user gets a decoy that matches no password, and has the same salt each
     * time.
     */
    StoredPassword passwordOrDecoy(String user, Scram scram) {
        gatekeeper.lackOfMetadata().ifPresent(RefusedException::raise);
        StoredPassword decoy = StoredPassword.of(
                "nobody",
                scram,
                StoredPassword.ITERATIONS_MIN,
                Arrays.copyOf(scram.hmac(secret, "salt " + user), StoredPassword.SALT_BYTES),
                scram.hmac(secret, "decoy"));
        return gatekeeper.rights().passwords(user).stream()
                .filter(stored -> stored.scram() == scram)
                .findFirst()
                .orElse(decoy);
    }

    private CompletableFuture<Identity> check(
            LoginQueue<Identity> queue, String shown, String host, Supplier<Identity> slowly) {
        String key = HexFormat.of().formatHex(Scram.SHA_256.hmac(secret, shown));
        Optional<Identity> known = remembered(key, host);
        if (known.isPresent()) {
            return CompletableFuture.completedFuture(known.get());
        }
        return queue.check(key, host, () -> remember(key, slowly.get())).thenApply(who -> who.at(host));
    }

    private Optional<Identity> remembered(String key, String host) {
        return Optional.ofNullable(passed.get(key))
                .filter(last -> gatekeeper.clock().nowMs() < last.untilMs()
                        && gatekeeper.refusalOf(last.who()).isEmpty())
                .map(last -> last.who().at(host));
    }

    private Identity remember(String key, Identity who) {
        if (passed.size() >= REMEMBERED_MAX) {
            passed.clear();
        }
        passed.put(key, new Passed(who, gatekeeper.clock().nowMs() + REMEMBERED_MS));
        return who;
    }
}
