package io.lograft.broker.remote.azure;

import com.azure.core.http.HttpResponse;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.lograft.broker.remote.cloud.CloudFailureText;
import io.lograft.broker.text.JsonTrees;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;

/** Asks one issuer for access tokens. */
final class AzureTokenClient implements AutoCloseable {
    private static final Duration CALL_MAX = Duration.ofSeconds(15);
    private static final int ANSWER_BYTES_MAX = 256 << 10;
    private static final int OK = 200;

    record AccessToken(AzureCredential credential, Instant expiry) {}

    private final AzureTokenIssuer issuer;
    private final Map<String, String> environment;
    private final AzureHttpTransport transport;

    AzureTokenClient(AzureTokenIssuer issuer, Map<String, String> environment, Optional<String> proxy) {
        this.issuer = issuer;
        this.environment = environment;
        this.transport = new AzureHttpTransport(proxy);
    }

    AccessToken fetch(Instant now) throws AzureCredentialException {
        AzureTokenIssuer.TokenRequest request = issuer.request(environment);
        String service = request.http().getUrl().getAuthority();
        HttpResponse response;
        try {
            response = transport.send(request.http(), CALL_MAX, ANSWER_BYTES_MAX);
        } catch (IOException | IllegalArgumentException failed) {
            throw new AzureCredentialException(service + " does not answer: " + CloudFailureText.innermost(failed));
        }
        ObjectNode answer = objectIn(response.getBodyAsBinaryData().toString());
        if (response.getStatusCode() != OK) {
            String reason = text(answer, "error_description")
                    .or(() -> text(answer, "message"))
                    .or(() -> text(answer, "error"))
                    .orElse("no details");
            throw new AzureCredentialException(service + " refuses with HTTP status " + response.getStatusCode() + ": "
                    + request.secret()
                            .map(secret -> reason.replace(secret, "[hidden]"))
                            .orElse(reason));
        }
        Optional<String> token = text(answer, "access_token").filter(value -> value.matches("[!-~]+"));
        // A managed identity's service may hand out an older token with its whole lifetime, so the date goes first.
        Optional<Instant> expiry = seconds(answer, "expires_on")
                .map(Instant::ofEpochSecond)
                .or(() -> seconds(answer, "expires_in").map(now::plusSeconds));
        if (token.isEmpty() || expiry.isEmpty()) {
            throw new AzureCredentialException("the answer of " + service + " lacks a token or its expiry");
        }
        return new AccessToken(new AzureCredential(AzureCredential.Kind.TOKEN, token.get()), expiry.get());
    }

    /** Returns an empty object for any other text, such as a proxy's error page. */
    private static ObjectNode objectIn(String body) {
        try {
            return JsonTrees.parseObject(body);
        } catch (IllegalArgumentException quotesTheBody) {
            return JsonTrees.newObject();
        }
    }

    private static Optional<Long> seconds(ObjectNode answer, String name) {
        return text(answer, name).filter(value -> value.matches("\\d{1,11}")).map(Long::valueOf);
    }

    private static Optional<String> text(ObjectNode answer, String name) {
        return Optional.ofNullable(answer.get(name)).filter(JsonTrees::isScalar).map(JsonTrees::text);
    }

    @Override
    public void close() {
        transport.close();
    }
}
