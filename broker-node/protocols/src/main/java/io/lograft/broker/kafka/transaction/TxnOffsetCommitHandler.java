package io.lograft.broker.kafka.transaction;

import io.lograft.broker.group.GroupReply;
import io.lograft.broker.group.GroupRequest;
import io.lograft.broker.group.GroupRequest.MemberRef;
import io.lograft.broker.group.GroupRequest.OffsetCommit;
import io.lograft.broker.kafka.connection.KafkaRequestContext;
import io.lograft.broker.kafka.connection.KafkaRequestHandler;
import io.lograft.broker.kafka.mapping.KafkaErrors;
import io.lograft.broker.kafka.mapping.KafkaMetadataView;
import io.lograft.broker.kafka.mapping.KafkaProtocolConstants;
import io.lograft.broker.participant.TransactionalProducerIdAndEpoch;
import io.lograft.broker.transaction.service.TransactionCoordinatorService;
import io.lograft.metadata.image.TopicImage;
import io.lograft.model.ErrorCode;
import io.lograft.model.PartitionId;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.message.TxnOffsetCommitRequestData;
import org.apache.kafka.common.message.TxnOffsetCommitRequestData.TxnOffsetCommitRequestPartition;
import org.apache.kafka.common.message.TxnOffsetCommitRequestData.TxnOffsetCommitRequestTopic;
import org.apache.kafka.common.message.TxnOffsetCommitResponseData;
import org.apache.kafka.common.message.TxnOffsetCommitResponseData.TxnOffsetCommitResponsePartition;
import org.apache.kafka.common.message.TxnOffsetCommitResponseData.TxnOffsetCommitResponseTopic;

/**
 * Handles Kafka's TxnOffsetCommit request, which commits the offsets of a locally coordinated group as part of a
 * transaction.
 */
public final class TxnOffsetCommitHandler implements KafkaRequestHandler {
    private static final int FIRST_VERSION_WITH_TOPIC_IDS = 6;

    private final KafkaMetadataView cluster;
    private final TransactionCoordinatorService transactions;

    public TxnOffsetCommitHandler(KafkaMetadataView cluster, TransactionCoordinatorService transactions) {
        this.cluster = cluster;
        this.transactions = transactions;
    }

    @Override
    public void handle(KafkaRequestContext call) {
        TxnOffsetCommitRequestData request = call.request();
        TxnOffsetCommitResponseData response = new TxnOffsetCommitResponseData();
        List<OffsetCommit> offsets = new ArrayList<>();
        List<TxnOffsetCommitResponsePartition> partitionResults = new ArrayList<>();
        for (TxnOffsetCommitRequestTopic topic : request.topics()) {
            TxnOffsetCommitResponseTopic result =
                    new TxnOffsetCommitResponseTopic().setName(topic.name()).setTopicId(topic.topicId());
            response.topics().add(result);
            Optional<TopicImage> known = cluster.topic(topic.name(), topic.topicId());
            for (TxnOffsetCommitRequestPartition requested : topic.partitions()) {
                TxnOffsetCommitResponsePartition partition =
                        new TxnOffsetCommitResponsePartition().setPartitionIndex(requested.partitionIndex());
                result.partitions().add(partition);
                if (known.isEmpty() || requested.partitionIndex() < 0) {
                    partition.setErrorCode(KafkaErrors.code(
                            call.api(),
                            ErrorCode.UNKNOWN_TOPIC,
                            known.isEmpty() && call.version() >= FIRST_VERSION_WITH_TOPIC_IDS));
                    continue;
                }
                partitionResults.add(partition);
                offsets.add(new OffsetCommit(
                        new PartitionId(known.get().id(), requested.partitionIndex()),
                        requested.committedOffset(),
                        requested.committedLeaderEpoch(),
                        KafkaProtocolConstants.orEmpty(requested.committedMetadata())));
            }
        }
        if (offsets.isEmpty()) {
            call.respond(response);
            return;
        }
        call.respondWith(commit(call, offsets).thenApply(reply -> {
            for (int i = 0; i < partitionResults.size(); i++) {
                partitionResults
                        .get(i)
                        .setErrorCode(KafkaErrors.inVersion(
                                call.api(), call.version(), KafkaErrors.ofCommit(call.api(), reply, i)));
            }
            return response;
        }));
    }

    /** Versions before 3 name no member, and so commit from outside the group. */
    private CompletableFuture<GroupReply> commit(KafkaRequestContext call, List<OffsetCommit> offsets) {
        TxnOffsetCommitRequestData request = call.request();
        MemberRef member = new MemberRef(
                request.memberId(),
                KafkaProtocolConstants.orEmpty(request.groupInstanceId()),
                request.generationIdOrMemberEpoch());
        return transactions.commitOffsets(
                request.transactionalId(),
                new TransactionalProducerIdAndEpoch(request.producerId(), request.producerEpoch()),
                KafkaProtocolConstants.flow(call.api(), call.version()),
                new GroupRequest.CommitOffsets(
                        request.groupId(), member, offsets, GroupRequest.CommitRules.ofKafka(0)));
    }
}
