package io.lograft.broker.group;

import io.lograft.broker.group.GroupRecord.Offset;
import io.lograft.broker.group.GroupRequest.CommitOffsets;
import io.lograft.broker.group.GroupRequest.CommitRules;
import io.lograft.model.ErrorCode;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Decides about a commit of offsets, for groups of both protocols. */
final class CommitHandler {

    private CommitHandler() {}

    /** {@code group} is null for a group that has offsets only, or does not exist yet. */
    static GroupReply commit(CommitOffsets request, Group group, GroupContext context) {
        boolean isOutsider = isOutsider(request, group);
        if (isOutsider) {
            if (group != null && !group.isEmpty()) {
                return new GroupReply.Refused(
                        ErrorCode.GROUP_NOT_EMPTY,
                        "group '" + request.groupId() + "' has members, and only they may commit: stop them first");
            }
        } else if (group == null) {
            return new GroupReply.Refused(
                    ErrorCode.UNKNOWN_MEMBER,
                    "group '" + request.groupId() + "' has no member '"
                            + request.member().memberId() + "'");
        } else {
            Optional<GroupReply.Refused> refusal = group.refusalToCommit(request, context);
            if (refusal.isPresent()) {
                return refusal.get();
            }
        }
        List<GroupRecord> records = new ArrayList<>();
        List<GroupReply.CommitResult> results = new ArrayList<>();
        for (GroupRequest.OffsetCommit offset : request.offsets()) {
            Optional<GroupReply.Refused> refusal = checked(offset, request.rules(), context)
                    .or(() -> isOutsider ? Optional.empty() : group.refusalToCommit(request, offset));
            results.add(refusal.map(why ->
                            new GroupReply.CommitResult(offset.partition(), why.code(), why.message(), why.reason()))
                    .orElseGet(() -> new GroupReply.CommitResult(offset.partition(), ErrorCode.NONE, "")));
            if (refusal.isEmpty()) {
                records.add(
                        new Offset(request.groupId(), offset.partition(), stored(offset, request.rules(), context)));
            }
        }
        context.append(records);
        return new GroupReply.Committed(results);
    }

    /** After {@code assign()} librdkafka commits with a member id that never joined. */
    private static boolean isOutsider(CommitOffsets request, Group group) {
        return request.member().isOutsider()
                || (request.rules().areKafkas()
                        && request.member().generation() < 0
                        && (group == null || group.isEmpty()));
    }

    /**
     * Older brokers would take a negative offset for a position. Until all are upgraded it removes the offset instead,
     * which Kafka's clients read back as -1.
     */
    private static Optional<CommittedOffset> stored(
            GroupRequest.OffsetCommit offset, CommitRules rules, GroupContext context) {
        boolean isUpgraded = context.topics().hasKafkaParity();
        if (offset.offset() < 0 && !isUpgraded) {
            return Optional.empty();
        }
        return Optional.of(new CommittedOffset(
                offset.offset(),
                offset.leaderEpoch(),
                offset.metadata(),
                context.wallMs(),
                isUpgraded ? rules.retentionMs() : 0));
    }

    private static Optional<GroupReply.Refused> checked(
            GroupRequest.OffsetCommit offset, CommitRules rules, GroupContext context) {
        if (offset.offset() < 0 && !rules.areKafkas()) {
            return Optional.of(
                    new GroupReply.Refused(ErrorCode.INVALID_REQUEST, "offset " + offset.offset() + " is negative"));
        }
        int metadataBytes = offset.metadata().getBytes(StandardCharsets.UTF_8).length;
        if (metadataBytes > context.settings().offsetMetadataBytesMax()) {
            return Optional.of(new GroupReply.Refused(
                            ErrorCode.INVALID_REQUEST,
                            "the offset metadata has " + metadataBytes + " bytes, at most "
                                    + context.settings().offsetMetadataBytesMax() + " are allowed")
                    .because(RefusalReason.METADATA_TOO_LARGE));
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
