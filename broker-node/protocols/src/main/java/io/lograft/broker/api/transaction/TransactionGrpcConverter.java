package io.lograft.broker.api.transaction;

import io.lograft.broker.api.group.GroupRequestDecoder;
import io.lograft.broker.participant.TransactionParticipant;
import io.lograft.broker.participant.TransactionalIdOverview;
import io.lograft.broker.participant.TransactionalProducerIdAndEpoch;
import io.lograft.broker.transaction.service.TransactionCoordinatorService;
import io.lograft.model.BrokerId;
import io.lograft.model.PartitionId;
import io.lograft.proto.v1.AddToTransactionRequest;
import io.lograft.proto.v1.PartitionOpenTransaction;
import io.lograft.proto.v1.TransactionHandle;
import io.lograft.proto.v1.TransactionStatus;
import io.lograft.wire.WirePartitions;
import java.util.ArrayList;
import java.util.List;

/**
 * Converts between gRPC messages and the transaction coordinator's types. Throws IllegalArgumentException if a message
 * is malformed. Pure.
 */
final class TransactionGrpcConverter {
    private static final int GROUPS_MAX = 1_000;

    private TransactionGrpcConverter() {}

    static TransactionalProducerIdAndEpoch producer(TransactionHandle handle) {
        if (handle.getProducerId() < 0
                || handle.getProducerEpoch() < 0
                || handle.getProducerEpoch() > Short.MAX_VALUE) {
            throw new IllegalArgumentException("producer id " + handle.getProducerId() + " with epoch "
                    + handle.getProducerEpoch() + " is not one that a coordinator gives");
        }
        return new TransactionalProducerIdAndEpoch(handle.getProducerId(), (short) handle.getProducerEpoch());
    }

    static TransactionHandle handle(String transactionalId, TransactionalProducerIdAndEpoch producer) {
        return TransactionHandle.newBuilder()
                .setTransactionalId(transactionalId)
                .setProducerId(producer.producerId())
                .setProducerEpoch(producer.epoch())
                .build();
    }

    static List<TransactionParticipant> participants(AddToTransactionRequest request) {
        if (request.getGroupIdsCount() > GROUPS_MAX) {
            throw new IllegalArgumentException(
                    request.getGroupIdsCount() + " groups in one request, at most " + GROUPS_MAX + " are allowed");
        }
        List<TransactionParticipant> participants = new ArrayList<>();
        GroupRequestDecoder.partitions(request.getPartitionsList()).stream()
                .sorted()
                .forEach(partition -> participants.add(new TransactionParticipant.Partition(partition)));
        request.getGroupIdsList().stream()
                .distinct()
                .forEach(group -> participants.add(new TransactionParticipant.Group(group)));
        if (participants.isEmpty()) {
            throw new IllegalArgumentException("neither partitions nor groups to add");
        }
        return participants;
    }

    static TransactionStatus status(TransactionalIdOverview transaction, BrokerId coordinator) {
        TransactionStatus.Builder status = TransactionStatus.newBuilder()
                .setHandle(handle(transaction.transactionalId(), transaction.producer()))
                .setState(transaction.state().label())
                .setTimeoutMs(transaction.timeoutMs())
                .setStartedAtMs(transaction.startedAtMs())
                .setUpdatedAtMs(transaction.updatedAtMs())
                .setCoordinatorId(coordinator.value());
        List<PartitionId> partitions = new ArrayList<>();
        for (TransactionParticipant participant : transaction.participants()) {
            switch (participant) {
                case TransactionParticipant.Partition(PartitionId id) -> partitions.add(id);
                case TransactionParticipant.Group(String groupId) -> status.addGroupIds(groupId);
            }
        }
        return status.addAllPartitions(WirePartitions.messages(partitions)).build();
    }

    static PartitionOpenTransaction open(TransactionCoordinatorService.OpenInPartition open, long wallMs) {
        return PartitionOpenTransaction.newBuilder()
                .setHandle(handle(open.transactionalId().orElse(""), open.producerEpoch()))
                .setFirstOffset(open.firstOffset())
                .setAgeMs(Math.max(0, wallMs - open.openedAtMs()))
                .build();
    }
}
