package io.lograft.broker.remote.s3;

import io.lograft.broker.remote.store.ObjectStoreException;
import java.net.URI;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import software.amazon.awssdk.auth.credentials.AwsCredentials;
import software.amazon.awssdk.http.ContentStreamProvider;
import software.amazon.awssdk.http.SdkHttpClient;
import software.amazon.awssdk.http.SdkHttpMethod;
import software.amazon.awssdk.http.SdkHttpRequest;
import software.amazon.awssdk.http.auth.aws.signer.AwsV4HttpSigner;
import software.amazon.awssdk.utils.SdkAutoCloseable;

/** Signs requests to another service of AWS with Signature Version 4, and takes its keys from the sources that S3 has. */
public final class AwsRequestSigner implements AutoCloseable {
    private final AwsV4HttpSigner signer = AwsV4HttpSigner.create();
    private final String service;
    private final String region;
    private final String sourceName;
    private final S3CredentialSource source;
    private final List<SdkAutoCloseable> resources;

    private AwsRequestSigner(
            String service,
            String region,
            String sourceName,
            S3CredentialSource source,
            List<SdkAutoCloseable> resources) {
        this.service = service;
        this.region = region;
        this.sourceName = sourceName;
        this.source = source;
        this.resources = resources;
    }

    /**
     * Sends no request.
     *
     * @param service its name in signatures, such as {@code glue}
     * @param credentials a value of {@code remote.storage.credentials}
     */
    public static AwsRequestSigner open(String service, String region, String credentials) {
        SdkHttpClient http = AwsClients.http(Optional.empty());
        return new AwsRequestSigner(
                service,
                region,
                credentials,
                S3CredentialSource.of(credentials, region, System.getenv(), http),
                List.of(http));
    }

    public static AwsRequestSigner of(String service, String region, AwsKeys keys) {
        return new AwsRequestSigner(service, region, keys.toString(), S3CredentialSource.of(keys), List.of());
    }

    /** Returns the headers that the request needs. Throws if the source has no keys. */
    public Map<String, String> headersFor(String method, URI url, byte[] body) throws ObjectStoreException {
        AwsCredentials credentials = credentials();
        SdkHttpRequest signed = signer.sign(request -> request.identity(credentials)
                        .request(SdkHttpRequest.builder()
                                .method(SdkHttpMethod.fromValue(method))
                                .uri(url)
                                .build())
                        .payload(ContentStreamProvider.fromByteArrayUnsafe(body))
                        .putProperty(AwsV4HttpSigner.SERVICE_SIGNING_NAME, service)
                        .putProperty(AwsV4HttpSigner.REGION_NAME, region))
                .request();
        Map<String, String> headers = new HashMap<>();
        signed.forEachHeader((name, values) -> headers.put(name, values.getFirst()));
        return headers;
    }

    private AwsCredentials credentials() throws ObjectStoreException {
        try {
            return source.provider().resolveCredentials();
        } catch (RuntimeException failed) {
            String reason = "cannot sign a request to " + service + ": " + S3Failures.ofSource(failed, sourceName);
            // A file or a service may provide a key later, but the variables of a process do not change.
            throw sourceName.equals("environment")
                    ? ObjectStoreException.wrongCredentials(reason)
                    : new ObjectStoreException(ObjectStoreException.Kind.UNAVAILABLE, reason);
        }
    }

    @Override
    public void close() {
        source.close();
        resources.forEach(SdkAutoCloseable::close);
    }
}
