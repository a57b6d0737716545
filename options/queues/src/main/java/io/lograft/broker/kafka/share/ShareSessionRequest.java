package io.lograft.broker.kafka.share;

import io.lograft.broker.group.GroupHeartbeatSizeValidator;
import io.lograft.broker.group.GroupReply;
import io.lograft.broker.group.GroupShard;
import io.lograft.broker.kafka.mapping.KafkaMetadataView;
import io.lograft.broker.kafka.mapping.KafkaProtocolConstants;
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
record ShareSessionRequest(
        ShareSessionCache.Key key,
        int epoch,
        boolean isRenewal,
        Map<PartitionId, List<ShareAcknowledgedRange>> partitions) {

    static ShareSessionRequest of(ShareFetchRequestData request) {
        ShareSessionRequest parsed =
                of(request.groupId(), request.memberId(), request.shareSessionEpoch(), request.isRenewAck());
        request.topics()
                .forEach(topic -> topic.partitions().forEach(partition -> {
                    List<ShareAcknowledgedRange> ranges = parsed.rangesOf(topic.topicId(), partition.partitionIndex());
                    partition
                            .acknowledgementBatches()
                            .forEach(batch -> ranges.add(new ShareAcknowledgedRange(
                                    batch.firstOffset(), batch.lastOffset(), batch.acknowledgeTypes())));
                }));
        return parsed;
    }

    static ShareSessionRequest of(ShareAcknowledgeRequestData request) {
        ShareSessionRequest parsed =
                of(request.groupId(), request.memberId(), request.shareSessionEpoch(), request.isRenewAck());
        request.topics()
                .forEach(topic -> topic.partitions().forEach(partition -> {
                    List<ShareAcknowledgedRange> ranges = parsed.rangesOf(topic.topicId(), partition.partitionIndex());
                    partition
                            .acknowledgementBatches()
                            .forEach(batch -> ranges.add(new ShareAcknowledgedRange(
                                    batch.firstOffset(), batch.lastOffset(), batch.acknowledgeTypes())));
                }));
        return parsed;
    }

    private static ShareSessionRequest of(String group, String member, int epoch, boolean isRenewal) {
        return new ShareSessionRequest(
                new ShareSessionCache.Key(
                        KafkaProtocolConstants.orEmpty(group), KafkaProtocolConstants.orEmpty(member)),
                epoch,
                isRenewal,
                new LinkedHashMap<>());
    }

    private List<ShareAcknowledgedRange> rangesOf(Uuid topic, int partition) {
        return partitions.computeIfAbsent(partitionId(topic, partition), any -> new ArrayList<>());
    }

    /** A negative number stands for a partition that no topic has. */
    static PartitionId partitionId(Uuid topic, int partition) {
        return new PartitionId(KafkaMetadataView.topicId(topic), partition < 0 ? Integer.MAX_VALUE : partition);
    }

    boolean hasAcknowledgements() {
        return partitions.values().stream().anyMatch(ranges -> !ranges.isEmpty());
    }

    /** Returns why the member id or group id is invalid, if one is. */
    Optional<String> validationError() {
        int length = key.member().length();
        if (length == 0 || length > GroupHeartbeatSizeValidator.MEMBER_ID_LENGTH_MAX) {
            return Optional.of("a member id has 1 to " + GroupHeartbeatSizeValidator.MEMBER_ID_LENGTH_MAX
                    + " characters, this one has " + length);
        }
        return GroupShard.checkId(key.group()).map(GroupReply.Refused::message);
    }
}
