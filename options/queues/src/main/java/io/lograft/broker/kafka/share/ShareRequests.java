package io.lograft.broker.kafka.share;

import static io.lograft.access.Operation.DELETE;
import static io.lograft.access.Operation.DESCRIBE;
import static io.lograft.access.Operation.READ;

import io.lograft.access.Resource;
import io.lograft.broker.kafka.KafkaHandlerTable;
import io.lograft.broker.kafka.admin.GroupConfigGuard;
import io.lograft.broker.kafka.security.KafkaDenialResponseBuilder;
import io.lograft.broker.kafka.security.KafkaRequestAuthorizer;
import io.lograft.broker.queue.service.DeadLetterTopicAuthorizer;
import io.lograft.broker.queue.service.ShareGroupService;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.message.AlterShareGroupOffsetsRequestData;
import org.apache.kafka.common.message.DeleteShareGroupOffsetsRequestData;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsRequestData;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsResponseData;
import org.apache.kafka.common.message.ShareGroupDescribeRequestData;
import org.apache.kafka.common.message.ShareGroupDescribeResponseData;
import org.apache.kafka.common.message.ShareGroupHeartbeatRequestData;
import org.apache.kafka.common.protocol.ApiKeys;

/** Adds Kafka's requests of share groups to a broker, each with the ACLs that it needs. */
public final class ShareRequests {
    /** The handler authorizes the group and each topic of the session, and releases the records of a denied member. */
    private static final KafkaRequestAuthorizer.Rule BY_HANDLER = check -> {};

    private ShareRequests() {}

    public static void addTo(KafkaHandlerTable table, ShareGroupService groups, DeadLetterTopicAuthorizer deadLetters) {
        ShareHeartbeatAndDescribeHandlers members = new ShareHeartbeatAndDescribeHandlers(table.cluster(), groups);
        ShareGroupOffsetAdminHandlers offsets = new ShareGroupOffsetAdminHandlers(table.cluster(), groups);
        ShareFetchAndAckHandlers records = new ShareFetchAndAckHandlers(new ShareFetchAndAckHandlers.Environment(
                table.cluster(), groups.queues(), table.fetchMemory(), table.metrics()));
        table.add(ApiKeys.SHARE_GROUP_HEARTBEAT, ShareRequests::mayJoin, members::heartbeat);
        table.add(ApiKeys.SHARE_FETCH, BY_HANDLER, records::fetch);
        table.add(ApiKeys.SHARE_ACKNOWLEDGE, BY_HANDLER, records::acknowledge);
        // The handlers of these four authorize the topics.
        table.add(ApiKeys.SHARE_GROUP_DESCRIBE, ShareRequests::mayDescribe, members::describe);
        table.add(ApiKeys.DESCRIBE_SHARE_GROUP_OFFSETS, ShareRequests::mayDescribeOffsets, offsets::describe);
        table.add(ApiKeys.ALTER_SHARE_GROUP_OFFSETS, ShareRequests::mayAlterOffsets, offsets::alter);
        table.add(ApiKeys.DELETE_SHARE_GROUP_OFFSETS, ShareRequests::mayDeleteOffsets, offsets::delete);
        table.addFeature("share.version", (short) 1);
        table.deleteShareGroupsWith(groups::delete);
        table.guardGroupConfigsWith(guardOf(deadLetters));
    }

    private static void mayJoin(KafkaRequestAuthorizer check) {
        ShareGroupHeartbeatRequestData request = check.call().request();
        check.requireJoin(request.groupId(), request.subscribedTopicNames());
    }

    private static void mayDescribe(KafkaRequestAuthorizer check) {
        KafkaDenialResponseBuilder.authorizeEach(
                check.call(),
                ShareGroupDescribeRequestData::groupIds,
                group -> check.authorizeGroup(DESCRIBE, group),
                ShareGroupDescribeResponseData::groups);
    }

    private static void mayDescribeOffsets(KafkaRequestAuthorizer check) {
        KafkaDenialResponseBuilder.authorizeEach(
                check.call(),
                DescribeShareGroupOffsetsRequestData::groups,
                group -> check.authorizeGroup(DESCRIBE, group.groupId()),
                DescribeShareGroupOffsetsResponseData::groups);
    }

    private static void mayAlterOffsets(KafkaRequestAuthorizer check) {
        AlterShareGroupOffsetsRequestData request = check.call().request();
        check.require(READ, Resource.group(request.groupId()));
    }

    private static void mayDeleteOffsets(KafkaRequestAuthorizer check) {
        DeleteShareGroupOffsetsRequestData request = check.call().request();
        check.require(DELETE, Resource.group(request.groupId()));
    }

    private static GroupConfigGuard guardOf(DeadLetterTopicAuthorizer deadLetters) {
        return (caller, change, submission) -> deadLetters.change(
                Optional.of(caller),
                new DeadLetterTopicAuthorizer.Change(
                        change.group(), change.set(), change.removed(), List.of(), change.isValidateOnly()),
                (set, removed, isValidateOnly) ->
                        submission.apply(new GroupConfigGuard.Change(change.group(), set, removed, isValidateOnly)));
    }
}
