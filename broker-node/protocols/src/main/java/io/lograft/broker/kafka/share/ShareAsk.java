package io.lograft.broker.kafka.share;

import io.lograft.broker.group.GroupReply;
import io.lograft.broker.group.GroupShard;
import io.lograft.broker.group.MemberChecks;
import io.lograft.broker.kafka.mapping.KafkaCluster;
import io.lograft.broker.kafka.mapping.KafkaFields;
import io.lograft.model.PartitionId;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.ShareAcknowledgeRequestData;
import org.apache.kafka.common.message.ShareFetchRequestData;

/**
 * The fields that Kafka's ShareFetch and ShareAcknowledge requests have in common. Kafka generates separate classes for
 * the two.
 *
 * @param partitions all partitions in the request, each with its acknowledgements, if any
 */
record ShareAsk(
        ShareSessions.Key key, int epoch, boolean isRenewal, Map<PartitionId, List<AcknowledgedRange>> partitions) {

    static ShareAsk of(ShareFetchRequestData request) {
        ShareAsk ask = of(request.groupId(), request.memberId(), request.shareSessionEpoch(), request.isRenewAck());
        request.topics()
                .forEach(topic -> topic.partitions().forEach(partition -> {
                    List<AcknowledgedRange> ranges = ask.rangesOf(topic.topicId(), partition.partitionIndex());
                    partition
                            .acknowledgementBatches()
                            .forEach(batch -> ranges.add(new AcknowledgedRange(
                                    batch.firstOffset(), batch.lastOffset(), batch.acknowledgeTypes())));
                }));
        return ask;
    }

    static ShareAsk of(ShareAcknowledgeRequestData request) {
        ShareAsk ask = of(request.groupId(), request.memberId(), request.shareSessionEpoch(), request.isRenewAck());
        request.topics()
                .forEach(topic -> topic.partitions().forEach(partition -> {
                    List<AcknowledgedRange> ranges = ask.rangesOf(topic.topicId(), partition.partitionIndex());
                    partition
                            .acknowledgementBatches()
                            .forEach(batch -> ranges.add(new AcknowledgedRange(
                                    batch.firstOffset(), batch.lastOffset(), batch.acknowledgeTypes())));
                }));
        return ask;
    }

    private static ShareAsk of(String group, String member, int epoch, boolean isRenewal) {
        return new ShareAsk(
                new ShareSessions.Key(KafkaFields.orEmpty(group), KafkaFields.orEmpty(member)),
                epoch,
                isRenewal,
                new LinkedHashMap<>());
    }

    private List<AcknowledgedRange> rangesOf(Uuid topic, int partition) {
        return partitions.computeIfAbsent(partitionId(topic, partition), any -> new ArrayList<>());
    }

    /** A negative number stands for a partition that no topic has. */
    static PartitionId partitionId(Uuid topic, int partition) {
        return new PartitionId(KafkaCluster.topicId(topic), partition < 0 ? Integer.MAX_VALUE : partition);
    }

    boolean hasAcknowledgements() {
        return partitions.values().stream().anyMatch(ranges -> !ranges.isEmpty());
    }

    /** Returns why the member id or group id is invalid, if one is. */
    Optional<String> mistake() {
        int length = key.member().length();
        if (length == 0 || length > MemberChecks.MEMBER_ID_LENGTH_MAX) {
            return Optional.of("a member id has 1 to " + MemberChecks.MEMBER_ID_LENGTH_MAX
                    + " characters, this one has " + length);
        }
        return GroupShard.checkId(key.group()).map(GroupReply.Refused::message);
    }
}
