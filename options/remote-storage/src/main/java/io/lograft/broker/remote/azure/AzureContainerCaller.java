package io.lograft.broker.remote.azure;

import com.azure.core.credential.AzureSasCredential;
import com.azure.core.http.HttpClient;
import com.azure.core.http.HttpHeaderName;
import com.azure.core.http.HttpPipeline;
import com.azure.core.http.HttpPipelineBuilder;
import com.azure.core.http.HttpPipelineCallContext;
import com.azure.core.http.HttpRequest;
import com.azure.core.http.policy.AddDatePolicy;
import com.azure.core.http.policy.AzureSasCredentialPolicy;
import com.azure.core.http.policy.HttpPipelinePolicy;
import com.azure.core.http.policy.HttpPipelineSyncPolicy;
import com.azure.core.util.ClientOptions;
import com.azure.core.util.TracingOptions;
import com.azure.storage.blob.BlobContainerClientBuilder;
import com.azure.storage.blob.BlobServiceVersion;
import com.azure.storage.common.StorageSharedKeyCredential;
import com.azure.storage.common.policy.StorageSharedKeyCredentialPolicy;
import io.lograft.broker.remote.cloud.CloudCallLimits;
import io.lograft.broker.remote.store.ObjectStoreException;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Makes one call to a container: it gets the credential, gives the library a client with the call's limits, and turns
 * a failure into an {@link ObjectStoreException}. The client's pipeline has only the steps that are named here.
 */
final class AzureContainerCaller implements AutoCloseable {
    /** The first version whose listings can begin at a name. New versions reach some regions months later. */
    private static final BlobServiceVersion VERSION = BlobServiceVersion.V2026_02_06;

    /**
     * The address that the library is given, and that each request replaces. The library would guess from the real one
     * whether its path names an account or a container.
     */
    private static final String PLACEHOLDER = "https://account.invalid";

    /** Room for an error's text, also if a few bytes were asked for. */
    private static final int ANSWER_BYTES_MIN = 64 << 10;

    /**
     * One call.
     *
     * @param subject the key or keys, for messages
     * @param sizeBytes the bytes to transfer, by which the timeout grows
     */
    record BlobCall(AzureBlobAction action, String subject, long sizeBytes, int answerBytesMax) {}

    private final AzureContainerAddress address;
    private final AzureCredentialSource source;
    private final AzureHttpTransport transport;
    private final Duration callMax;
    private final InstantSource clock;

    AzureContainerCaller(
            AzureContainerAddress address, Map<String, String> environment, Duration callMax, InstantSource clock) {
        this.address = address;
        this.source =
                AzureCredentialSource.of(address.access(), address.location().account(), environment, clock);
        this.transport = new AzureHttpTransport(address.access().proxy());
        this.callMax = callMax;
        this.clock = clock;
    }

    /** Shares the connections of another caller. */
    AzureContainerCaller(AzureContainerCaller shared, AzureCredentialSource source) {
        this.address = shared.address;
        this.source = source;
        this.transport = shared.transport;
        this.callMax = shared.callMax;
        this.clock = shared.clock;
    }

    AzureContainerAddress address() {
        return address;
    }

    /** The library's exceptions are not kept as causes, because they may quote the request. */
    <T> T call(BlobCall call, Function<BlobContainerClientBuilder, T> request) throws ObjectStoreException {
        AzureCredential credential = credentialFor(call);
        HttpClient http = transport.limitedTo(
                CloudCallLimits.timeout(callMax, call.sizeBytes()), Math.max(ANSWER_BYTES_MIN, call.answerBytesMax()));
        try {
            return request.apply(new BlobContainerClientBuilder()
                    .endpoint(PLACEHOLDER)
                    .containerName(address.location().container())
                    .serviceVersion(VERSION)
                    .pipeline(pipeline(http, credential)));
        } catch (RuntimeException failed) { // On a malformed answer the library throws others than its own, too.
            // A missing container, or a server that is not Azure, has the status 404 as well.
            if (call.action() == AzureBlobAction.READ
                    && AzureFailures.codeOf(failed).equals("BlobNotFound")) {
                throw ObjectStoreException.missing(call.subject());
            }
            ObjectStoreException refusal = unavailable(
                    call, AzureFailures.explain(failed, address, call.action(), credential, clock.instant()));
            if (!AzureFailures.isWrongCredential(failed)) {
                throw refusal;
            }
            source.refused(credential);
            throw ObjectStoreException.wrongCredentials(refusal.getMessage());
        }
    }

    private AzureCredential credentialFor(BlobCall call) throws ObjectStoreException {
        try {
            return source.resolve();
        } catch (AzureCredentialException failed) {
            ObjectStoreException missing =
                    unavailable(call, "no credentials from " + address.source() + ": " + failed.getMessage());
            // A file or a service may provide a key later, but the variables of a process do not change.
            throw address.access().credentials().orElseThrow().equals("environment")
                    ? ObjectStoreException.wrongCredentials(missing.getMessage())
                    : missing;
        }
    }

    private HttpPipeline pipeline(HttpClient http, AzureCredential credential) {
        HttpPipelinePolicy toTheAccount = before(request ->
                request.setUrl(address.accountUrl() + request.getUrl().getFile()));
        return new HttpPipelineBuilder()
                .httpClient(http)
                .clientOptions(new ClientOptions().setTracingOptions(new TracingOptions().setEnabled(false)))
                .policies(toTheAccount, new AddDatePolicy(), authorization(credential))
                .build();
    }

    private HttpPipelinePolicy authorization(AzureCredential credential) {
        return switch (credential.kind()) {
            case ACCOUNT_KEY ->
                new StorageSharedKeyCredentialPolicy(
                        new StorageSharedKeyCredential(address.location().account(), credential.secret()));
            case SAS -> new AzureSasCredentialPolicy(new AzureSasCredential(credential.secret()), false);
            case TOKEN ->
                before(request -> request.setHeader(HttpHeaderName.AUTHORIZATION, "Bearer " + credential.secret()));
        };
    }

    private static HttpPipelinePolicy before(Consumer<HttpRequest> change) {
        return new HttpPipelineSyncPolicy() {
            @Override
            protected void beforeSendingRequest(HttpPipelineCallContext context) {
                change.accept(context.getHttpRequest());
            }
        };
    }

    ObjectStoreException unavailable(BlobCall call, String reason) {
        return new ObjectStoreException(
                ObjectStoreException.Kind.UNAVAILABLE,
                "cannot " + call.action().verb + " " + call.subject() + " in " + address + ": " + reason);
    }

    @Override
    public void close() {
        transport.close();
        source.close();
    }
}
