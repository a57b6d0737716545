package io.lograft.broker.kafka.transaction;

import io.lograft.broker.group.GroupReply;
import io.lograft.broker.group.GroupRequest;
import io.lograft.broker.group.GroupRequest.MemberRef;
import io.lograft.broker.group.GroupRequest.OffsetCommit;
import io.lograft.broker.kafka.connection.Call;
import io.lograft.broker.kafka.connection.RequestHandler;
import io.lograft.broker.kafka.mapping.KafkaCluster;
import io.lograft.broker.kafka.mapping.KafkaErrors;
import io.lograft.broker.kafka.mapping.KafkaFields;
import io.lograft.broker.participant.ProducerEpoch;
import io.lograft.broker.transaction.service.TransactionCoordination;
import io.lograft.metadata.image.TopicImage;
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
import org.apache.kafka.common.protocol.Errors;

/**
 * Handles Kafka's TxnOffsetCommit request, which commits the offsets of a locally coordinated group as part of a
 * transaction.
 */
public final class TransactionOffsetsHandler implements RequestHandler {
    private final KafkaCluster cluster;
    private final TransactionCoordination transactions;

    public TransactionOffsetsHandler(KafkaCluster cluster, TransactionCoordination transactions) {
        this.cluster = cluster;
        this.transactions = transactions;
    }

    @Override
    public void handle(Call call) {
        TxnOffsetCommitRequestData request = call.request();
        TxnOffsetCommitResponseData response = new TxnOffsetCommitResponseData();
        List<OffsetCommit> offsets = new ArrayList<>();
        List<TxnOffsetCommitResponsePartition> answers = new ArrayList<>();
        for (TxnOffsetCommitRequestTopic topic : request.topics()) {
            TxnOffsetCommitResponseTopic answer = new TxnOffsetCommitResponseTopic().setName(topic.name());
            response.topics().add(answer);
            Optional<TopicImage> known = cluster.image().topic(topic.name());
            for (TxnOffsetCommitRequestPartition asked : topic.partitions()) {
                TxnOffsetCommitResponsePartition partition =
                        new TxnOffsetCommitResponsePartition().setPartitionIndex(asked.partitionIndex());
                answer.partitions().add(partition);
                if (known.isEmpty() || asked.partitionIndex() < 0) {
                    partition.setErrorCode(Errors.UNKNOWN_TOPIC_OR_PARTITION.code());
                    continue;
                }
                answers.add(partition);
                offsets.add(new OffsetCommit(
                        new PartitionId(known.get().id(), asked.partitionIndex()),
                        asked.committedOffset(),
                        asked.committedLeaderEpoch(),
                        KafkaFields.orEmpty(asked.committedMetadata())));
            }
        }
        if (offsets.isEmpty()) {
            call.answer(response);
            return;
        }
        call.answerWith(commit(call, offsets).thenApply(reply -> {
            for (int i = 0; i < answers.size(); i++) {
                answers.get(i)
                        .setErrorCode(KafkaErrors.inVersion(
                                call.api(), call.version(), KafkaErrors.ofCommit(call.api(), reply, i)));
            }
            return response;
        }));
    }

    /** Versions before 3 name no member, and so commit from outside the group. */
    private CompletableFuture<GroupReply> commit(Call call, List<OffsetCommit> offsets) {
        TxnOffsetCommitRequestData request = call.request();
        MemberRef member = new MemberRef(
                request.memberId(), KafkaFields.orEmpty(request.groupInstanceId()), request.generationId());
        return transactions.commitOffsets(
                request.transactionalId(),
                new ProducerEpoch(request.producerId(), request.producerEpoch()),
                KafkaFields.flow(call.api(), call.version()),
                new GroupRequest.CommitOffsets(
                        request.groupId(), member, offsets, GroupRequest.CommitRules.ofKafka(0)));
    }
}
