package io.lograft.broker.access.login;

import com.google.re2j.Matcher;
import com.google.re2j.Pattern;
import io.lograft.access.StoredPassword;
import io.lograft.broker.access.CallerIdentity;
import io.lograft.broker.access.RequestFailedException;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/**
 * The server side of one SASL SCRAM exchange, as in RFC 5802, without channel binding. An unknown user fails at the
 * same step as a wrong password. Does no I/O.
 */
final class ScramExchange implements SaslExchange {
    private static final Pattern FIRST =
            Pattern.compile("(?<head>[ny],(?:a=(?<as>[^,]*))?,)(?<bare>n=(?<user>[^,]+),r=(?<nonce>[^,]+)(?:,.*)?)");
    private static final Pattern FINAL =
            Pattern.compile("(?<signed>c=(?<head>[^,]+),r=(?<nonce>[^,]+)(?:,.*)?),p=(?<proof>[^,]+)");

    private final Function<String, StoredPassword> passwords;
    private final String ownNonce;
    private final String host;
    private Matcher first;
    private StoredPassword password;
    private String challenge;

    ScramExchange(Function<String, StoredPassword> passwords, String ownNonce, String host) {
        this.passwords = passwords;
        this.ownNonce = ownNonce;
        this.host = host;
    }

    @Override
    public CompletableFuture<Step> next(byte[] bytes) {
        String message = new String(bytes, StandardCharsets.UTF_8);
        return CompletableFuture.completedFuture(challenge == null ? challenge(message) : verify(message));
    }

    private Step challenge(String message) {
        first = match(FIRST, message);
        if (first.group("as") != null && !first.group("as").equals(first.group("user"))) {
            throw RequestFailedException.unauthenticated("signing in on behalf of another user is not supported");
        }
        password = passwords.apply(user());
        challenge = "r=" + first.group("nonce") + ownNonce + ",s=" + password.salt() + ",i=" + password.iterations();
        return Step.ofText(challenge, Optional.empty());
    }

    private Step verify(String message) {
        Matcher last = match(FINAL, message);
        String nonce = first.group("nonce") + ownNonce;
        // librdkafka before 2.6.1 puts its own part in front once more.
        boolean isOurs =
                last.group("nonce").equals(nonce) || last.group("nonce").equals(first.group("nonce") + nonce);
        if (!isOurs
                || !new String(CredentialAuthenticator.base64(last.group("head")), StandardCharsets.UTF_8)
                        .equals(first.group("head"))) {
            throw RequestFailedException.unauthenticated("the last message of SCRAM belongs to another exchange");
        }
        String messages = first.group("bare") + "," + challenge + "," + last.group("signed");
        if (!password.isProvedBy(CredentialAuthenticator.base64(last.group("proof")), messages)) {
            throw CredentialAuthenticator.invalidCredentials(user());
        }
        return Step.ofText(
                "v=" + Base64.getEncoder().encodeToString(password.signature(messages)),
                Optional.of(CallerIdentity.of(password, host)));
    }

    private String user() {
        return first.group("user").replace("=2C", ",").replace("=3D", "=");
    }

    private static Matcher match(Pattern form, String message) {
        Matcher parts = form.matcher(message);
        if (!parts.matches()) {
            throw RequestFailedException.unauthenticated("a message of SCRAM is malformed");
        }
        return parts;
    }
}
