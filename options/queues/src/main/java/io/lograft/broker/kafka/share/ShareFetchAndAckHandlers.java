package io.lograft.broker.kafka.share;

import io.lograft.access.Quota;
import io.lograft.broker.kafka.connection.FetchResponseRecords;
import io.lograft.broker.kafka.connection.KafkaRequestContext;
import io.lograft.broker.kafka.fetch.FetchMemoryLimiter;
import io.lograft.broker.kafka.mapping.KafkaErrors;
import io.lograft.broker.kafka.mapping.KafkaMetadataView;
import io.lograft.broker.metrics.BrokerMetrics;
import io.lograft.broker.queue.QueueAcquireResult;
import io.lograft.broker.queue.QueueLeasedRange;
import io.lograft.broker.queue.QueueSettleResult;
import io.lograft.broker.queue.service.QueueOperations;
import io.lograft.metadata.command.BrokerAddress;
import io.lograft.metadata.setting.QueueSettingTable;
import io.lograft.model.BrokerId;
import io.lograft.model.ErrorCode;
import io.lograft.model.PartitionId;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.ShareAcknowledgeRequestData;
import org.apache.kafka.common.message.ShareAcknowledgeResponseData;
import org.apache.kafka.common.message.ShareFetchRequestData;
import org.apache.kafka.common.message.ShareFetchResponseData;

/**
 * Handles Kafka's ShareFetch and ShareAcknowledge requests. {@link ShareRequestProcessor} does the work, and this class
 * builds the responses.
 */
final class ShareFetchAndAckHandlers {
    /** The acquire mode in which {@code MaxRecords} is strict (KIP-1206). */
    static final byte RECORD_LIMIT = 1;

    /** The first version that can renew leases (KIP-1222). */
    private static final int FIRST_VERSION_WITH_RENEW = 2;

    private final Environment environment;
    private final ShareSessionCache sessions;

    /** The parts that all share sessions use. The memory is that of plain fetches. */
    record Environment(
            KafkaMetadataView cluster, QueueOperations queues, FetchMemoryLimiter memory, BrokerMetrics metrics) {}

    /** A leader hint for a partition. The id is -1 if this broker has no hint. */
    private record Leader(int id, int epoch, Optional<BrokerAddress> address) {
        static final Leader NO_HINT = new Leader(-1, -1, Optional.empty());
    }

    ShareFetchAndAckHandlers(Environment environment) {
        this.environment = environment;
        this.sessions = new ShareSessionCache(environment.queues());
    }

    void fetch(KafkaRequestContext call) {
        ShareFetchRequestData request = call.request();
        ShareSessionRequest shareRequest = ShareSessionRequest.of(request);
        call.respondWith(new ShareRequestProcessor(environment, sessions, call, shareRequest)
                .fetch(request)
                .thenApply(outcome -> fetched(call, shareRequest, outcome)));
    }

    private ShareFetchResponseData fetched(
            KafkaRequestContext call, ShareSessionRequest shareRequest, ShareRequestProcessor.Outcome outcome) {
        ShareFetchResponseData response =
                new ShareFetchResponseData().setAcquisitionLockTimeoutMs(leaseMs(shareRequest));
        outcome.rejection()
                .ifPresent(why -> response.setErrorCode(why.error().code()).setErrorMessage(why.message()));

        Map<PartitionId, QueueAcquireResult> acquired = new LinkedHashMap<>();
        outcome.acquired().forEach(records -> acquired.put(records.partition(), records));
        outcome.settled()
                .keySet()
                .forEach(id -> acquired.putIfAbsent(id, QueueAcquireResult.refused(id, ErrorCode.NONE, "")));
        acquired.forEach((id, records) ->
                add(response, call, records, outcome.settled().getOrDefault(id, QueueSettleResult.OK)));

        int bytes = FetchResponseRecords.bytesIn(response);
        environment.metrics().fetched(bytes);
        call.caller().charge(Quota.Kind.CONSUMER_BYTE_RATE, bytes);
        return response;
    }

    private void add(
            ShareFetchResponseData response,
            KafkaRequestContext call,
            QueueAcquireResult acquired,
            QueueSettleResult settled) {
        PartitionId id = acquired.partition();
        Leader leader = leader(call, id, acquired.error() == ErrorCode.NONE ? settled.error() : acquired.error());
        var partition = new ShareFetchResponseData.PartitionData()
                .setPartitionIndex(id.partition())
                .setErrorCode(KafkaErrors.code(call.api(), acquired.error(), true))
                .setErrorMessage(acquired.error() == ErrorCode.NONE ? null : acquired.message())
                .setAcknowledgeErrorCode(KafkaErrors.code(call.api(), settled.error(), true))
                .setAcknowledgeErrorMessage(settled.error() == ErrorCode.NONE ? null : settled.message())
                .setCurrentLeader(new ShareFetchResponseData.LeaderIdAndEpoch()
                        .setLeaderId(leader.id())
                        .setLeaderEpoch(leader.epoch()))
                .setRecords(new FetchResponseRecords(acquired.batches(), acquired.sizeBytes()));
        for (QueueLeasedRange span : acquired.ranges()) {
            partition
                    .acquiredRecords()
                    .add(new ShareFetchResponseData.AcquiredRecords()
                            .setFirstOffset(span.first())
                            .setLastOffset(span.last())
                            .setDeliveryCount((short) Math.min(span.attempt(), Short.MAX_VALUE)));
        }

        Uuid topic = KafkaMetadataView.uuid(id.topic());
        if (response.responses().find(topic) == null) {
            response.responses().add(new ShareFetchResponseData.ShareFetchableTopicResponse().setTopicId(topic));
        }
        response.responses().find(topic).partitions().add(partition);
        leader.address()
                .filter(address -> response.nodeEndpoints().find(leader.id()) == null)
                .ifPresent(address -> response.nodeEndpoints()
                        .add(new ShareFetchResponseData.NodeEndpoint()
                                .setNodeId(leader.id())
                                .setHost(address.host())
                                .setPort(address.port())
                                .setRack(rack(leader))));
    }

    void acknowledge(KafkaRequestContext call) {
        ShareSessionRequest shareRequest = ShareSessionRequest.of(call.<ShareAcknowledgeRequestData>request());
        call.respondWith(new ShareRequestProcessor(environment, sessions, call, shareRequest)
                .acknowledge()
                .thenApply(outcome -> {
                    ShareAcknowledgeResponseData response = new ShareAcknowledgeResponseData()
                            .setAcquisitionLockTimeoutMs(
                                    call.version() >= FIRST_VERSION_WITH_RENEW ? leaseMs(shareRequest) : 0);
                    outcome.rejection()
                            .ifPresent(why ->
                                    response.setErrorCode(why.error().code()).setErrorMessage(why.message()));
                    outcome.settled().forEach((id, settled) -> add(response, call, id, settled));
                    return response;
                }));
    }

    private void add(
            ShareAcknowledgeResponseData response,
            KafkaRequestContext call,
            PartitionId id,
            QueueSettleResult settled) {
        Leader leader = leader(call, id, settled.error());
        Uuid topic = KafkaMetadataView.uuid(id.topic());
        if (response.responses().find(topic) == null) {
            response.responses()
                    .add(new ShareAcknowledgeResponseData.ShareAcknowledgeTopicResponse().setTopicId(topic));
        }
        response.responses()
                .find(topic)
                .partitions()
                .add(new ShareAcknowledgeResponseData.PartitionData()
                        .setPartitionIndex(id.partition())
                        .setErrorCode(KafkaErrors.code(call.api(), settled.error(), true))
                        .setErrorMessage(settled.error() == ErrorCode.NONE ? null : settled.message())
                        .setCurrentLeader(new ShareAcknowledgeResponseData.LeaderIdAndEpoch()
                                .setLeaderId(leader.id())
                                .setLeaderEpoch(leader.epoch())));
        leader.address()
                .filter(address -> response.nodeEndpoints().find(leader.id()) == null)
                .ifPresent(address -> response.nodeEndpoints()
                        .add(new ShareAcknowledgeResponseData.NodeEndpoint()
                                .setNodeId(leader.id())
                                .setHost(address.host())
                                .setPort(address.port())
                                .setRack(rack(leader))));
    }

    private String rack(Leader leader) {
        return environment.cluster().rack(new BrokerId(leader.id()));
    }

    private int leaseMs(ShareSessionRequest shareRequest) {
        return shareRequest.validationError().isPresent()
                ? 0
                : environment.queues().setting(shareRequest.key().group(), QueueSettingTable.SHARE_LEASE);
    }

    private Leader leader(KafkaRequestContext call, PartitionId id, ErrorCode error) {
        if (error != ErrorCode.NOT_LEADER) {
            return Leader.NO_HINT;
        }
        KafkaMetadataView cluster = environment.cluster();
        return cluster.image()
                .partition(id)
                .filter(partition -> partition.hasLeader() && !partition.isLedBy(cluster.self()))
                .map(partition -> new Leader(
                        partition.leader(),
                        partition.leaderEpoch(),
                        cluster.address(
                                new BrokerId(partition.leader()),
                                call.connection().listener())))
                .orElse(Leader.NO_HINT);
    }
}
