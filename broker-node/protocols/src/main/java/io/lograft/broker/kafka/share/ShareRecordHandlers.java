package io.lograft.broker.kafka.share;

import io.lograft.access.Quota;
import io.lograft.broker.kafka.connection.Call;
import io.lograft.broker.kafka.connection.LogSlices;
import io.lograft.broker.kafka.fetch.FetchMemory;
import io.lograft.broker.kafka.mapping.KafkaCluster;
import io.lograft.broker.kafka.mapping.KafkaErrors;
import io.lograft.broker.metrics.BrokerMetrics;
import io.lograft.broker.queue.Acquired;
import io.lograft.broker.queue.LeasedSpan;
import io.lograft.broker.queue.Settled;
import io.lograft.broker.queue.service.QueueCoordination;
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
 * Handles Kafka's ShareFetch and ShareAcknowledge requests. {@link ShareCall} does the work, and this class builds the
 * responses.
 */
public final class ShareRecordHandlers {
    /** The acquire mode in which {@code MaxRecords} is strict (KIP-1206). */
    static final byte RECORD_LIMIT = 1;

    /** The first version that can renew leases (KIP-1222). */
    private static final int RENEWS = 2;

    private final Environment environment;
    private final ShareSessions sessions;

    /** The parts that all share sessions use. The memory is that of plain fetches. */
    public record Environment(
            KafkaCluster cluster, QueueCoordination queues, FetchMemory memory, BrokerMetrics metrics) {}

    /** A leader hint for a partition. The id is -1 if this broker has no hint. */
    private record Leader(int id, int epoch, Optional<BrokerAddress> address) {
        static final Leader UNTOLD = new Leader(-1, -1, Optional.empty());
    }

    public ShareRecordHandlers(Environment environment) {
        this.environment = environment;
        this.sessions = new ShareSessions(environment.queues());
    }

    public void fetch(Call call) {
        ShareFetchRequestData request = call.request();
        ShareAsk ask = ShareAsk.of(request);
        call.answerWith(new ShareCall(environment, sessions, call, ask)
                .fetch(request)
                .thenApply(outcome -> fetched(call, ask, outcome)));
    }

    private ShareFetchResponseData fetched(Call call, ShareAsk ask, ShareCall.Outcome outcome) {
        ShareFetchResponseData answer = new ShareFetchResponseData().setAcquisitionLockTimeoutMs(leaseMs(ask));
        outcome.rejection()
                .ifPresent(why -> answer.setErrorCode(why.error().code()).setErrorMessage(why.message()));

        Map<PartitionId, Acquired> acquired = new LinkedHashMap<>();
        outcome.acquired().forEach(records -> acquired.put(records.partition(), records));
        outcome.settled().keySet().forEach(id -> acquired.putIfAbsent(id, Acquired.refused(id, ErrorCode.NONE, "")));
        acquired.forEach(
                (id, records) -> add(answer, call, records, outcome.settled().getOrDefault(id, Settled.OK)));

        int bytes = LogSlices.bytesIn(answer);
        environment.metrics().fetched(bytes);
        call.caller().charge(Quota.Kind.CONSUMER_BYTE_RATE, bytes);
        return answer;
    }

    private void add(ShareFetchResponseData answer, Call call, Acquired acquired, Settled settled) {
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
                .setRecords(new LogSlices(acquired.batches(), acquired.sizeBytes()));
        for (LeasedSpan span : acquired.spans()) {
            partition
                    .acquiredRecords()
                    .add(new ShareFetchResponseData.AcquiredRecords()
                            .setFirstOffset(span.first())
                            .setLastOffset(span.last())
                            .setDeliveryCount((short) Math.min(span.attempt(), Short.MAX_VALUE)));
        }

        Uuid topic = KafkaCluster.uuid(id.topic());
        if (answer.responses().find(topic) == null) {
            answer.responses().add(new ShareFetchResponseData.ShareFetchableTopicResponse().setTopicId(topic));
        }
        answer.responses().find(topic).partitions().add(partition);
        leader.address()
                .filter(address -> answer.nodeEndpoints().find(leader.id()) == null)
                .ifPresent(address -> answer.nodeEndpoints()
                        .add(new ShareFetchResponseData.NodeEndpoint()
                                .setNodeId(leader.id())
                                .setHost(address.host())
                                .setPort(address.port())
                                .setRack(rack(leader))));
    }

    public void acknowledge(Call call) {
        ShareAsk ask = ShareAsk.of(call.<ShareAcknowledgeRequestData>request());
        call.answerWith(new ShareCall(environment, sessions, call, ask)
                .acknowledge()
                .thenApply(outcome -> {
                    ShareAcknowledgeResponseData answer = new ShareAcknowledgeResponseData()
                            .setAcquisitionLockTimeoutMs(call.version() >= RENEWS ? leaseMs(ask) : 0);
                    outcome.rejection()
                            .ifPresent(why ->
                                    answer.setErrorCode(why.error().code()).setErrorMessage(why.message()));
                    outcome.settled().forEach((id, settled) -> add(answer, call, id, settled));
                    return answer;
                }));
    }

    private void add(ShareAcknowledgeResponseData answer, Call call, PartitionId id, Settled settled) {
        Leader leader = leader(call, id, settled.error());
        Uuid topic = KafkaCluster.uuid(id.topic());
        if (answer.responses().find(topic) == null) {
            answer.responses().add(new ShareAcknowledgeResponseData.ShareAcknowledgeTopicResponse().setTopicId(topic));
        }
        answer.responses()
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
                .filter(address -> answer.nodeEndpoints().find(leader.id()) == null)
                .ifPresent(address -> answer.nodeEndpoints()
                        .add(new ShareAcknowledgeResponseData.NodeEndpoint()
                                .setNodeId(leader.id())
                                .setHost(address.host())
                                .setPort(address.port())
                                .setRack(rack(leader))));
    }

    private String rack(Leader leader) {
        return environment.cluster().rack(new BrokerId(leader.id()));
    }

    private int leaseMs(ShareAsk ask) {
        return ask.mistake().isPresent()
                ? 0
                : environment.queues().setting(ask.key().group(), QueueSettingTable.SHARE_LEASE);
    }

    private Leader leader(Call call, PartitionId id, ErrorCode error) {
        if (error != ErrorCode.NOT_LEADER) {
            return Leader.UNTOLD;
        }
        KafkaCluster cluster = environment.cluster();
        return cluster.image()
                .partition(id)
                .filter(partition -> partition.hasLeader() && !partition.isLedBy(cluster.self()))
                .map(partition -> new Leader(
                        partition.leader(),
                        partition.leaderEpoch(),
                        cluster.address(
                                new BrokerId(partition.leader()),
                                call.connection().listener())))
                .orElse(Leader.UNTOLD);
    }
}
