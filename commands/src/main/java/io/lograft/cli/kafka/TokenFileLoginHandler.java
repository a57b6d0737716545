package io.lograft.cli.kafka;

import io.lograft.client.tls.SecretFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import javax.security.auth.callback.Callback;
import javax.security.auth.callback.UnsupportedCallbackException;
import javax.security.auth.login.AppConfigurationEntry;
import org.apache.kafka.common.security.auth.AuthenticateCallbackHandler;
import org.apache.kafka.common.security.oauthbearer.OAuthBearerLoginModule;
import org.apache.kafka.common.security.oauthbearer.OAuthBearerToken;
import org.apache.kafka.common.security.oauthbearer.OAuthBearerTokenCallback;

/**
 * Lets Kafka's client sign in with the token of a security directory. Kafka's own handler reads a file only if a system
 * property allows that. It is public, because Kafka creates it by its name.
 */
public final class TokenFileLoginHandler implements AuthenticateCallbackHandler {
    private static final String FILE_KEY = "lograft.token.file";

    /** The broker checks the token's real expiry. This only tells Kafka's client when to read the file again. */
    private static final long REREAD_MS = 3_600_000;

    private Path file;

    /** Returns the settings that select this handler, or none if the directory has no token. */
    static Map<String, String> settingsOf(Path directory) {
        Path token = directory.resolve(SecretFile.TOKEN);
        return Files.exists(token)
                ? Map.of(
                        "security.protocol",
                        "SASL_SSL",
                        "sasl.mechanism",
                        OAuthBearerLoginModule.OAUTHBEARER_MECHANISM,
                        "sasl.jaas.config",
                        OAuthBearerLoginModule.class.getName() + " required;",
                        "sasl.login.callback.handler.class",
                        TokenFileLoginHandler.class.getName(),
                        FILE_KEY,
                        token.toString())
                : Map.of();
    }

    @Override
    public void configure(Map<String, ?> settings, String mechanism, List<AppConfigurationEntry> jaas) {
        file = Path.of((String) settings.get(FILE_KEY));
    }

    @Override
    public void handle(Callback[] callbacks) throws IOException, UnsupportedCallbackException {
        for (Callback callback : callbacks) {
            if (!(callback instanceof OAuthBearerTokenCallback wanted)) {
                throw new UnsupportedCallbackException(callback);
            }
            wanted.token(new FileToken(SecretFile.read(file), System.currentTimeMillis()));
        }
    }

    @Override
    public void close() {}

    private record FileToken(String value, Long startTimeMs) implements OAuthBearerToken {
        @Override
        public Set<String> scope() {
            return Set.of();
        }

        @Override
        public long lifetimeMs() {
            return startTimeMs + REREAD_MS;
        }

        @Override
        public String principalName() {
            return "token";
        }

        @Override
        public String toString() {
            return "a token";
        }
    }
}
