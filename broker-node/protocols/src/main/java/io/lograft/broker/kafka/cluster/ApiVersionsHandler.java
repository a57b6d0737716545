package io.lograft.broker.kafka.cluster;

import io.lograft.broker.kafka.connection.KafkaRequestContext;
import io.lograft.broker.kafka.connection.KafkaRequestHandler;
import io.lograft.broker.kafka.mapping.KafkaMetadataView;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.apache.kafka.common.message.ApiMessageType;
import org.apache.kafka.common.message.ApiVersionsRequestData;
import org.apache.kafka.common.message.ApiVersionsResponseData;
import org.apache.kafka.common.message.ApiVersionsResponseData.ApiVersion;
import org.apache.kafka.common.message.ApiVersionsResponseData.FinalizedFeatureKey;
import org.apache.kafka.common.message.ApiVersionsResponseData.SupportedFeatureKey;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;

/** Handles Kafka's ApiVersions request, which lists the supported requests, their versions, and the feature levels. */
public final class ApiVersionsHandler implements KafkaRequestHandler {
    /**
     * Tools take the level of {@code metadata.version} for the broker's release, and choose their requests by it. Level
     * 25 is Kafka 4.0: it has KIP-848 groups and no streams groups, and tools know its number. It has nothing to do with
     * Lograft's own metadata version. Level 2 of {@code transaction.version} lets producers use flow V2 (KIP-890).
     * Without {@code kraft.version}, clients take that feature to be off.
     */
    private static final Map<String, Short> FEATURES = Map.of(
            "metadata.version", (short) 25,
            "group.version", (short) 1,
            "transaction.version", (short) 2);

    private final KafkaMetadataView cluster;
    private final Set<ApiKeys> served;
    private final Map<String, Short> features = new TreeMap<>(FEATURES);

    /** Announces these requests, and the options' features beside those of the core. */
    public ApiVersionsHandler(KafkaMetadataView cluster, Set<ApiKeys> served, Map<String, Short> addedFeatures) {
        features.putAll(addedFeatures);
        this.cluster = cluster;
        this.served = served;
    }

    @Override
    public void handle(KafkaRequestContext call) {
        ApiVersionsResponseData response = new ApiVersionsResponseData();
        if (call.isParsed() && isMisrouted(call.request())) {
            call.respond(response.setErrorCode(Errors.REBOOTSTRAP_REQUIRED.code()));
            return;
        }
        if (!call.isParsed()) {
            // The client retries with a version from this response.
            response.setErrorCode(Errors.UNSUPPORTED_VERSION.code());
        }
        // The Java client accepts new features only with a higher epoch.
        response.setFinalizedFeaturesEpoch(cluster.image().metadataVersion());
        for (ApiKeys api : served) {
            api.toApiVersionForApiResponse(false, ApiMessageType.ListenerType.BROKER)
                    .ifPresent(range -> response.apiKeys()
                            .add(new ApiVersion()
                                    .setApiKey(range.apiKey())
                                    .setMinVersion(range.minVersion())
                                    .setMaxVersion(KafkaRequestContext.highestVersion(api))));
        }
        features.forEach((name, level) -> addFeature(response, name, level));
        call.respond(response);
    }

    /**
     * Returns true if the client expected another broker or cluster at this address (KIP-1242). A client that knows only
     * a bootstrap address names no cluster.
     */
    private boolean isMisrouted(ApiVersionsRequestData request) {
        String ownClusterId = cluster.image().clusterId();
        // A new broker that does not know its cluster id yet cannot compare it.
        return request.clusterId() != null
                && (request.nodeId() != cluster.self().value()
                        || !(ownClusterId.isEmpty() || ownClusterId.equals(request.clusterId())));
    }

    /** Adds a feature with its single, fixed level. Older response versions omit these fields. */
    private static void addFeature(ApiVersionsResponseData response, String name, short level) {
        response.supportedFeatures()
                .add(new SupportedFeatureKey()
                        .setName(name)
                        .setMinVersion(level)
                        .setMaxVersion(level));
        response.finalizedFeatures()
                .add(new FinalizedFeatureKey()
                        .setName(name)
                        .setMinVersionLevel(level)
                        .setMaxVersionLevel(level));
    }
}
