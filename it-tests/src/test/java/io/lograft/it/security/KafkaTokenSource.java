package io.lograft.it.security;

import com.nimbusds.jwt.JWTClaimsSet;
import com.nimbusds.jwt.SignedJWT;
import io.lograft.it.fixtures.ClusterProcesses;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.Callable;
import javax.security.auth.callback.Callback;
import javax.security.auth.login.AppConfigurationEntry;
import org.apache.kafka.common.security.auth.AuthenticateCallbackHandler;
import org.apache.kafka.common.security.oauthbearer.OAuthBearerLoginModule;
import org.apache.kafka.common.security.oauthbearer.OAuthBearerTokenCallback;
import org.apache.kafka.common.security.oauthbearer.internals.secured.BasicOAuthBearerToken;

/** Gives Kafka's client the tokens that a test makes, each time that it asks. Kafka creates it by its name. */
public final class KafkaTokenSource implements AuthenticateCallbackHandler {
    private static final String SOURCE_KEY = "test.token.source";

    private Callable<?> source;

    /** Returns the settings of a client that trusts the CA in {@code security}, and signs in with these tokens. */
    static Map<String, Object> settings(ClusterProcesses brokers, Path security, Callable<String> tokens) {
        Map<String, Object> settings = new HashMap<>();
        settings.put("bootstrap.servers", brokers.kafkaBootstrap());
        settings.put("security.protocol", "SASL_SSL");
        settings.put("ssl.truststore.type", "PEM");
        settings.put("ssl.truststore.location", security + "/ca.crt");
        settings.put("sasl.mechanism", "OAUTHBEARER");
        // Clients with the same text here would share one login.
        settings.put(
                "sasl.jaas.config",
                OAuthBearerLoginModule.class.getName() + " required id=\"" + UUID.randomUUID() + "\";");
        settings.put("sasl.login.callback.handler.class", KafkaTokenSource.class.getName());
        settings.put("sasl.login.refresh.window.factor", "0.5");
        settings.put(SOURCE_KEY, tokens);
        return settings;
    }

    @Override
    public void configure(Map<String, ?> settings, String mechanism, List<AppConfigurationEntry> jaas) {
        source = (Callable<?>) settings.get(SOURCE_KEY);
    }

    @Override
    public void handle(Callback[] callbacks) throws IOException {
        if (callbacks[0] instanceof OAuthBearerTokenCallback asked) {
            try {
                String token = (String) source.call();
                JWTClaimsSet claims = SignedJWT.parse(token).getJWTClaimsSet();
                long expiresMs = claims.getExpirationTime().toInstant().toEpochMilli();
                asked.token(new BasicOAuthBearerToken(
                        token, Set.of(), expiresMs, claims.getSubject(), System.currentTimeMillis()));
            } catch (Exception failed) {
                throw new IOException(failed);
            }
        }
    }

    @Override
    public void close() {}
}
