package io.lograft.broker.kafka;

import java.util.Set;
import org.apache.kafka.common.message.ApiMessageType;
import org.apache.kafka.common.message.ApiVersionsResponseData;
import org.apache.kafka.common.message.ApiVersionsResponseData.ApiVersion;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;

/** Tells which requests are served, and in which versions. */
final class ApiVersionsHandler implements RequestHandler {
    private final KafkaCluster cluster;
    private final Set<ApiKeys> served;

    ApiVersionsHandler(KafkaCluster cluster, Set<ApiKeys> served) {
        this.cluster = cluster;
        this.served = served;
    }

    @Override
    public void handle(Call call) {
        ApiVersionsResponseData response = new ApiVersionsResponseData();
        if (call.request() instanceof AddressedVersionsRequest request
                && request.isForAnotherThan(cluster.image().clusterId(), cluster.self())) {
            call.answer(response.setErrorCode(Errors.REBOOTSTRAP_REQUIRED.code()));
            return;
        }
        if (!call.isUnderstood()) {
            // The client asks again with a version that is told here.
            response.setErrorCode(Errors.UNSUPPORTED_VERSION.code());
        }
        for (ApiKeys api : served) {
            api.toApiVersionForApiResponse(false, ApiMessageType.ListenerType.BROKER)
                    .ifPresent(range -> response.apiKeys()
                            .add(new ApiVersion()
                                    .setApiKey(range.apiKey())
                                    .setMinVersion(range.minVersion())
                                    .setMaxVersion(range.maxVersion())));
        }
        response.apiKeys().find(ApiKeys.API_VERSIONS.id).setMaxVersion(AddressedVersionsRequest.VERSION);
        call.answer(response);
    }
}
