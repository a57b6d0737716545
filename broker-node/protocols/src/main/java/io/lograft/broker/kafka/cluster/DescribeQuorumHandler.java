package io.lograft.broker.kafka.cluster;

import io.lograft.broker.kafka.connection.KafkaRequestContext;
import io.lograft.broker.kafka.connection.KafkaRequestHandler;
import io.lograft.broker.kafka.mapping.KafkaErrors;
import io.lograft.broker.service.quorum.QuorumDescriber;
import io.lograft.broker.service.quorum.QuorumView;
import io.lograft.broker.service.quorum.QuorumView.VoterView;
import io.lograft.model.AddressText;
import io.lograft.model.BrokerId;
import io.lograft.model.ErrorCode;
import org.apache.kafka.common.message.DescribeQuorumRequestData;
import org.apache.kafka.common.message.DescribeQuorumRequestData.TopicData;
import org.apache.kafka.common.message.DescribeQuorumResponseData;
import org.apache.kafka.common.message.DescribeQuorumResponseData.Listener;
import org.apache.kafka.common.message.DescribeQuorumResponseData.ListenerCollection;
import org.apache.kafka.common.message.DescribeQuorumResponseData.Node;
import org.apache.kafka.common.message.DescribeQuorumResponseData.PartitionData;
import org.apache.kafka.common.message.DescribeQuorumResponseData.ReplicaState;
import org.apache.kafka.common.protocol.Errors;

/**
 * Handles Kafka's DescribeQuorum request. Presents the Raft indexes of the voters as offsets of the metadata topic that
 * Kafka's tools expect.
 */
public final class DescribeQuorumHandler implements KafkaRequestHandler {
    private static final String METADATA_LOG = "__cluster_metadata";

    /** The first version that has the addresses of voters. */
    private static final int FIRST_VERSION_WITH_ADDRESSES = 2;

    private final QuorumDescriber quorum;

    public DescribeQuorumHandler(QuorumDescriber quorum) {
        this.quorum = quorum;
    }

    @Override
    public void handle(KafkaRequestContext call) {
        DescribeQuorumRequestData request = call.request();
        call.respondWith(quorum.describe().thenApply(view -> {
            DescribeQuorumResponseData response = new DescribeQuorumResponseData();
            if (view.isEmpty()) {
                return response.setErrorCode(KafkaErrors.code(call.api(), ErrorCode.CONTROLLER_UNAVAILABLE))
                        .setErrorMessage(quorum.whyUnknown());
            }
            for (TopicData topic : request.topics()) {
                DescribeQuorumResponseData.TopicData result =
                        new DescribeQuorumResponseData.TopicData().setTopicName(topic.topicName());
                topic.partitions()
                        .forEach(partition -> result.partitions()
                                .add(
                                        topic.topicName().equals(METADATA_LOG) && partition.partitionIndex() == 0
                                                ? described(view.get())
                                                : unknown(partition.partitionIndex())));
                response.topics().add(result);
            }
            return call.version() >= FIRST_VERSION_WITH_ADDRESSES ? response.setNodes(nodes(view.get())) : response;
        }));
    }

    private static PartitionData unknown(int partition) {
        return new PartitionData().setPartitionIndex(partition).setErrorCode(Errors.UNKNOWN_TOPIC_OR_PARTITION.code());
    }

    private static PartitionData described(QuorumView view) {
        long nowMs = System.currentTimeMillis();
        return new PartitionData()
                .setLeaderId(view.leader().map(BrokerId::value).orElse(-1))
                .setLeaderEpoch(Math.toIntExact(view.term()))
                .setHighWatermark(view.commitIndex() + 1)
                .setCurrentVoters(view.voters().stream()
                        .map(voter -> state(voter, view.commitIndex(), nowMs))
                        .toList());
    }

    private static ReplicaState state(VoterView voter, long commitIndex, long nowMs) {
        long heardMs = voter.silentMs() < 0 ? -1 : nowMs - voter.silentMs();
        return new ReplicaState()
                .setReplicaId(voter.broker().value())
                .setLogEndOffset(voter.matchIndex() < 0 ? -1 : voter.matchIndex() + 1)
                .setLastFetchTimestamp(heardMs)
                .setLastCaughtUpTimestamp(voter.lag(commitIndex) == 0 ? heardMs : -1);
    }

    private static DescribeQuorumResponseData.NodeCollection nodes(QuorumView view) {
        DescribeQuorumResponseData.NodeCollection nodes = new DescribeQuorumResponseData.NodeCollection();
        for (VoterView voter : view.voters()) {
            ListenerCollection listeners = new ListenerCollection();
            int colon = voter.raftAddress().lastIndexOf(':');
            listeners.add(new Listener()
                    .setName("RAFT")
                    .setHost(AddressText.bare(voter.raftAddress().substring(0, colon)))
                    .setPort(Integer.parseInt(voter.raftAddress().substring(colon + 1))));
            nodes.add(new Node().setNodeId(voter.broker().value()).setListeners(listeners));
        }
        return nodes;
    }
}
