package io.lograft.table.lake;

import io.lograft.broker.remote.s3.AwsKeys;
import io.lograft.broker.remote.s3.AwsRequestSigner;
import io.lograft.broker.remote.store.ObjectStoreException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.apache.iceberg.rest.HTTPHeaders;
import org.apache.iceberg.rest.HTTPRequest;
import org.apache.iceberg.rest.ImmutableHTTPRequest;
import org.apache.iceberg.rest.RESTClient;
import org.apache.iceberg.rest.auth.AuthManager;
import org.apache.iceberg.rest.auth.AuthSession;

/**
 * Signs the requests to a REST catalog with SigV4. Iceberg creates it by its name. Iceberg's own manager would search
 * for keys and a region, in the end at a cloud's metadata address, and would let the catalog's answer choose their
 * source.
 */
public final class SigV4AuthManager implements AuthManager {
    // Iceberg's properties.
    static final String SERVICE = "rest.signing-name";
    static final String REGION = "rest.signing-region";
    static final String KEY_ID = "rest.access-key-id";
    static final String SECRET_KEY = "rest.secret-access-key";
    private static final String SESSION_TOKEN = "rest.session-token";

    /** Names the source of the keys, unless the properties have them. */
    static final String CREDENTIALS = "lograft.catalog-credentials";

    /** Null before the first session. */
    private AwsRequestSigner signer;

    public SigV4AuthManager(String unusedCatalogName) {}

    /** Only this session's properties are the operator's own. Later ones have the catalog's overrides. */
    @Override
    public AuthSession initSession(RESTClient client, Map<String, String> properties) {
        String service = properties.getOrDefault(SERVICE, "execute-api");
        signer = properties.containsKey(CREDENTIALS)
                ? AwsRequestSigner.open(service, properties.get(REGION), properties.get(CREDENTIALS))
                : AwsRequestSigner.of(
                        service,
                        properties.get(REGION),
                        new AwsKeys(
                                properties.get(KEY_ID),
                                properties.get(SECRET_KEY),
                                Optional.ofNullable(properties.get(SESSION_TOKEN))));
        return new SigningSession();
    }

    @Override
    public AuthSession catalogSession(RESTClient client, Map<String, String> properties) {
        return new SigningSession();
    }

    @Override
    public void close() {
        if (signer != null) {
            signer.close();
        }
    }

    private final class SigningSession implements AuthSession {
        @Override
        public HTTPRequest authenticate(HTTPRequest request) {
            byte[] body = Objects.requireNonNullElse(request.encodedBody(), "").getBytes(StandardCharsets.UTF_8);
            try {
                HTTPHeaders signature =
                        HTTPHeaders.of(signer.headersFor(request.method().name(), request.requestUri(), body));
                return ImmutableHTTPRequest.builder()
                        .from(request)
                        .headers(signature.putIfAbsent(request.headers()))
                        .build();
            } catch (ObjectStoreException noKeys) {
                throw new UncheckedIOException(new IOException(noKeys.getMessage(), noKeys));
            }
        }

        @Override
        public void close() {}
    }
}
