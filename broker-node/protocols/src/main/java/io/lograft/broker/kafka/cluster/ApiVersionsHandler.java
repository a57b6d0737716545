package io.lograft.broker.kafka.cluster;

import io.lograft.broker.kafka.connection.KafkaRequestContext;
import io.lograft.broker.kafka.connection.KafkaRequestHandler;
import io.lograft.broker.kafka.mapping.KafkaMetadataView;
import io.lograft.metadata.command.Feature;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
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
     * Lograft's own metadata version. Without {@code kraft.version}, clients take that feature to be off.
     */
    private static final Map<String, Short> FEATURES =
            new TreeMap<>(Map.of("metadata.version", (short) 25, "group.version", (short) 1));

    /** Level 2 lets producers use flow V2 (KIP-890). */
    private static final short TRANSACTION_VERSION = 2;

    private static final short SHARE_VERSION = 1;

    /** Announced only once the cluster can store transactions. */
    private static final Set<ApiKeys> TRANSACTION_APIS = Set.of(
            ApiKeys.ADD_PARTITIONS_TO_TXN,
            ApiKeys.ADD_OFFSETS_TO_TXN,
            ApiKeys.TXN_OFFSET_COMMIT,
            ApiKeys.END_TXN,
            ApiKeys.DESCRIBE_TRANSACTIONS,
            ApiKeys.WRITE_TXN_MARKERS);

    private final KafkaMetadataView cluster;
    private final Set<ApiKeys> served;
    private final BooleanSupplier hasTransactions;

    public ApiVersionsHandler(KafkaMetadataView cluster, Set<ApiKeys> served, BooleanSupplier hasTransactions) {
        this.hasTransactions = hasTransactions;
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
        // The Java client accepts new features only with a higher epoch. So the epoch is read first, and is never newer
        // than the features.
        response.setFinalizedFeaturesEpoch(cluster.image().metadataVersion());
        boolean isTransactional = hasTransactions.getAsBoolean();
        for (ApiKeys api : served) {
            if (!isTransactional && TRANSACTION_APIS.contains(api)) {
                continue;
            }
            api.toApiVersionForApiResponse(false, ApiMessageType.ListenerType.BROKER)
                    .ifPresent(range -> response.apiKeys()
                            .add(new ApiVersion()
                                    .setApiKey(range.apiKey())
                                    .setMinVersion(range.minVersion())
                                    .setMaxVersion(KafkaRequestContext.highestVersion(api))));
        }
        FEATURES.forEach((name, level) -> addFeature(response, name, level));
        if (isTransactional) {
            addFeature(response, "transaction.version", TRANSACTION_VERSION);
        }
        // The requests of share groups are announced before that, so that their refusal can name the upgrade.
        if (cluster.image().supports(Feature.QUEUES)) {
            addFeature(response, "share.version", SHARE_VERSION);
        }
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
