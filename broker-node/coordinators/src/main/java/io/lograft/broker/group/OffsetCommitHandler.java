package io.lograft.broker.group;

import io.lograft.broker.group.GroupRecord.Offset;
import io.lograft.broker.group.GroupRequest.CommitInTransaction;
import io.lograft.broker.group.GroupRequest.CommitOffsets;
import io.lograft.broker.group.GroupRequest.CommitRules;
import io.lograft.model.ErrorCode;
import io.lograft.model.PartitionId;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;

/** Handles OffsetCommit and TxnOffsetCommit requests, for classic and consumer groups. */
final class OffsetCommitHandler {

    private OffsetCommitHandler() {}

    /**
     * Handles a non-transactional commit. {@code group} is null for a group that has offsets only, or does not exist
     * yet.
     */
    static GroupReply commit(
            CommitOffsets request,
            Group group,
            CommittedOffsets offsets,
            PendingTransactionalOffsets pending,
            GroupContext context) {
        boolean isOutsider = isOutsider(request, group);
        if (isOutsider && group != null && !group.isEmpty()) {
            return new GroupReply.Refused(
                    ErrorCode.GROUP_NOT_EMPTY,
                    "group '" + request.groupId() + "' has members, and only they may commit: stop them first");
        }
        Optional<GroupReply.Refused> refusal = isOutsider ? Optional.empty() : refusalOfMember(request, group, context);
        if (refusal.isPresent()) {
            return refusal.get();
        }
        List<GroupRecord> records = new ArrayList<>();
        Set<PartitionId> partitions = new HashSet<>();
        GroupReply reply = eachOffset(request, isOutsider ? null : group, context, UnaryOperator.identity(), offset -> {
            if (offset.leaderEpoch() != CommittedOffset.MIRRORED_UNLESS_OWN
                    || !hasOwnOffset(request.groupId(), offset.partition(), offsets, pending)) {
                records.add(new Offset(
                        request.groupId(), offset.partition(), Optional.of(stored(offset, request.rules(), context))));
                partitions.add(offset.partition());
            }
        });
        // The later commit wins, so a transaction that ends afterwards must not replace it.
        records.addAll(pending.removal(request.groupId(), partitions));
        context.append(records);
        return reply;
    }

    private static boolean hasOwnOffset(
            String group, PartitionId partition, CommittedOffsets offsets, PendingTransactionalOffsets pending) {
        CommittedOffsets.StoredOffset stored = offsets.storedOffsets(group).get(partition);
        return (stored != null
                        && stored.committed().offset() >= 0
                        && stored.committed().leaderEpoch() != CommittedOffset.MIRRORED)
                || pending.partitions(group).contains(partition);
    }

    /**
     * Handles a transactional commit. The generation fences a zombie as in a plain commit. But a producer need not name
     * a member (KafkaJS and Java before 2.5 cannot), and it cannot wait for a rebalance or a newer epoch.
     */
    static GroupReply commit(
            CommitInTransaction requested, Group group, GroupTransactionMarkerHandler markers, GroupContext context) {
        CommitOffsets request = requested.commit();
        OffsetCommitTransactionId transaction = requested.transaction();
        if (markers.isOver(request.groupId(), transaction)) {
            return new GroupReply.Refused(
                            ErrorCode.INVALID_REQUEST,
                            "transaction " + transaction.number() + " of producer " + transaction.producerId()
                                    + " ended before its offsets reached group '" + request.groupId() + "'")
                    .because(GroupErrorReason.TRANSACTION_ENDED);
        }
        boolean isOutsider = isOutsider(request, group);
        Optional<GroupReply.Refused> refusal = isOutsider
                ? Optional.empty()
                : refusalOfMember(request, group, context).filter(why -> why.code() != ErrorCode.REBALANCE_IN_PROGRESS);
        if (refusal.isPresent()) {
            return forProducer(refusal.get());
        }
        List<GroupRecord> records = new ArrayList<>();
        GroupReply reply = eachOffset(
                request,
                isOutsider ? null : group,
                context,
                OffsetCommitHandler::forProducer,
                offset -> records.add(new GroupRecord.PendingOffset(
                        request.groupId(),
                        transaction.producerId(),
                        offset.partition(),
                        Optional.of(new GroupRecord.PendingCommit(
                                transaction, stored(offset, request.rules(), context))))));
        context.append(records);
        return reply;
    }

    /** Kafka's code for a stale member epoch is fatal to a producer; after an illegal generation it aborts. */
    private static GroupReply.Refused forProducer(GroupReply.Refused refusal) {
        return new GroupReply.Refused(
                refusal.failure(), refusal.reason().filter(reason -> reason != GroupErrorReason.STALE_MEMBER_EPOCH));
    }

    private static Optional<GroupReply.Refused> refusalOfMember(
            CommitOffsets request, Group group, GroupContext context) {
        if (group == null) {
            return Optional.of(new GroupReply.Refused(
                    ErrorCode.UNKNOWN_MEMBER,
                    "group '" + request.groupId() + "' has no member '"
                            + request.member().memberId() + "'"));
        }
        return group.refusalToCommit(request, context);
    }

    /** Checks each offset, and passes on those that are accepted. {@code membersGroup} is null for an outsider. */
    private static GroupReply eachOffset(
            CommitOffsets request,
            Group membersGroup,
            GroupContext context,
            UnaryOperator<GroupReply.Refused> wording,
            Consumer<GroupRequest.OffsetCommit> accepted) {
        List<GroupReply.CommitResult> results = new ArrayList<>();
        for (GroupRequest.OffsetCommit offset : request.offsets()) {
            Optional<GroupReply.Refused> refusal = checked(offset, request.rules(), context)
                    .or(() -> membersGroup == null ? Optional.empty() : membersGroup.refusalToCommit(request, offset))
                    .map(wording);
            results.add(refusal.map(why ->
                            new GroupReply.CommitResult(offset.partition(), why.code(), why.message(), why.reason()))
                    .orElseGet(() ->
                            new GroupReply.CommitResult(offset.partition(), ErrorCode.NONE, "", Optional.empty())));
            if (refusal.isEmpty()) {
                accepted.accept(offset);
            }
        }
        return new GroupReply.Committed(results);
    }

    /**
     * Returns true for a commit by a non-member. After {@code assign()} librdkafka commits with a member id that never
     * joined.
     */
    private static boolean isOutsider(CommitOffsets request, Group group) {
        return request.member().isOutsider()
                || (request.rules().isKafkaCompatible()
                        && request.member().generation() < 0
                        && (group == null || group.isEmpty()));
    }

    private static CommittedOffset stored(GroupRequest.OffsetCommit offset, CommitRules rules, GroupContext context) {
        return new CommittedOffset(
                offset.offset(),
                offset.leaderEpoch() == CommittedOffset.MIRRORED_UNLESS_OWN
                        ? CommittedOffset.MIRRORED
                        : offset.leaderEpoch(),
                offset.metadata(),
                context.wallMs(),
                rules.retentionMs(),
                context.topics().leaderEpoch(offset.partition()));
    }

    private static Optional<GroupReply.Refused> checked(
            GroupRequest.OffsetCommit offset, CommitRules rules, GroupContext context) {
        if (offset.offset() < 0 && !rules.isKafkaCompatible()) {
            return Optional.of(
                    new GroupReply.Refused(ErrorCode.INVALID_REQUEST, "offset " + offset.offset() + " is negative"));
        }
        int metadataBytes = offset.metadata().getBytes(StandardCharsets.UTF_8).length;
        if (metadataBytes > context.settings().offsetMetadataBytesMax()) {
            return Optional.of(new GroupReply.Refused(
                            ErrorCode.INVALID_REQUEST,
                            "the offset metadata has " + metadataBytes + " bytes, at most "
                                    + context.settings().offsetMetadataBytesMax() + " are allowed")
                    .because(GroupErrorReason.METADATA_TOO_LARGE));
        }
        if (!context.topics().exists(offset.partition().topic())) {
            return Optional.of(new GroupReply.Refused(
                    ErrorCode.UNKNOWN_TOPIC,
                    "no topic has the id " + offset.partition().topic()));
        }
        if (!context.topics().exists(offset.partition())) {
            return Optional.of(
                    new GroupReply.Refused(ErrorCode.UNKNOWN_PARTITION, "there is no partition " + offset.partition()));
        }
        return Optional.empty();
    }
}
