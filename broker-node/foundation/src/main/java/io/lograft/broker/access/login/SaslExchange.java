package io.lograft.broker.access.login;

import io.lograft.access.Scram;
import io.lograft.broker.access.Identity;
import io.lograft.broker.access.RefusedException;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/** The server's side of one sign-in by SASL. Steps come one after the other; refusals are {@link RefusedException}s. */
public interface SaslExchange {
    String PLAIN = "PLAIN";
    String OAUTHBEARER = "OAUTHBEARER";

    /** The broker's answer, and after the last message the client's identity. */
    record Step(String answer, Optional<Identity> identity) {
        static Step done(Identity identity) {
            return new Step("", Optional.of(identity));
        }
    }

    CompletableFuture<Step> next(String message);

    /** A new exchange for each mechanism that is served, by its name. */
    static Map<String, SaslExchange> offered(Logins logins, String host) {
        Map<String, SaslExchange> offered = new TreeMap<>();
        for (Scram scram : Scram.values()) {
            offered.put(
                    scram.mechanism(),
                    new ScramExchange(user -> logins.passwordOrDecoy(user, scram), Logins.randomText(), host));
        }
        offered.put(PLAIN, message -> plain(logins, message, host));
        if (logins.takesTokens()) {
            offered.put(OAUTHBEARER, message -> bearer(logins, message, host));
        }
        return offered;
    }

    /** RFC 4616. */
    private static CompletableFuture<Step> plain(Logins logins, String message, String host) {
        String[] parts = message.split("\0", -1);
        if (parts.length != 3 || !(parts[0].isEmpty() || parts[0].equals(parts[1]))) {
            throw RefusedException.unauthenticated("PLAIN takes a user and a password, and no other user to act as");
        }
        return logins.byPassword(parts[1], parts[2], host).thenApply(Step::done);
    }

    /** RFC 7628. The token alone says who it is. */
    private static CompletableFuture<Step> bearer(Logins logins, String message, String host) {
        String start = "auth=Bearer ";
        String token = Stream.of(message.split("\1", -1))
                .filter(pair -> pair.regionMatches(true, 0, start, 0, start.length()))
                .findFirst()
                .orElseThrow(() -> RefusedException.unauthenticated("the message of OAUTHBEARER has no token"))
                .substring(start.length());
        return logins.byToken(token.strip(), host).thenApply(Step::done);
    }
}
