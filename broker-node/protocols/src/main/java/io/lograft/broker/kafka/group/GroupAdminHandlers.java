package io.lograft.broker.kafka.group;

import io.lograft.broker.group.GroupKind;
import io.lograft.broker.group.GroupOverview;
import io.lograft.broker.group.GroupReply;
import io.lograft.broker.group.GroupRequest;
import io.lograft.broker.group.service.GroupCoordinatorService;
import io.lograft.broker.kafka.connection.KafkaRequestContext;
import io.lograft.broker.kafka.mapping.KafkaErrors;
import io.lograft.model.ErrorCode;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.message.DeleteGroupsRequestData;
import org.apache.kafka.common.message.DeleteGroupsResponseData;
import org.apache.kafka.common.message.DeleteGroupsResponseData.DeletableGroupResult;
import org.apache.kafka.common.message.DescribeGroupsRequestData;
import org.apache.kafka.common.message.DescribeGroupsResponseData;
import org.apache.kafka.common.message.DescribeGroupsResponseData.DescribedGroup;
import org.apache.kafka.common.message.DescribeGroupsResponseData.DescribedGroupMember;
import org.apache.kafka.common.message.ListGroupsRequestData;
import org.apache.kafka.common.message.ListGroupsResponseData;
import org.apache.kafka.common.message.ListGroupsResponseData.ListedGroup;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;

/** Handles Kafka's ListGroups, DescribeGroups and DeleteGroups requests for the groups that this broker coordinates. */
public final class GroupAdminHandlers {
    /**
     * The first version of DescribeGroups that returns an error for an unknown group. Earlier ones report it as Dead.
     */
    private static final int FIRST_VERSION_WITH_NOT_FOUND = 6;

    private final GroupCoordinatorService groups;
    private final ShareGroupDeletion shareGroups;

    public GroupAdminHandlers(GroupCoordinatorService groups, ShareGroupDeletion shareGroups) {
        this.groups = groups;
        this.shareGroups = shareGroups;
    }

    public void list(KafkaRequestContext call) {
        ListGroupsRequestData request = call.request();
        groups.list().whenComplete((found, failure) -> {
            ListGroupsResponseData response = new ListGroupsResponseData();
            if (failure != null) {
                call.respond(response.setErrorCode(KafkaErrors.code(call.api(), ErrorCode.COORDINATOR_NOT_AVAILABLE)));
                return;
            }
            for (GroupOverview each : found) {
                GroupOverview group = toKafkaView(each);
                if (isWanted(request.statesFilter(), group.state())
                        && isWanted(request.typesFilter(), group.kind().toString())) {
                    response.groups()
                            .add(new ListedGroup()
                                    .setGroupId(group.groupId())
                                    .setProtocolType(group.protocolType())
                                    .setGroupState(group.state())
                                    .setGroupType(group.kind().toString()));
                }
            }
            call.respond(response);
        });
    }

    /** Presents a group that has only committed offsets as a classic group, as Kafka does. */
    static GroupOverview toKafkaView(GroupOverview group) {
        return group.hasOnlyOffsets()
                ? new GroupOverview(group.groupId(), GroupKind.CLASSIC, group.state(), "", 0, "", List.of(), List.of())
                : group;
    }

    private static boolean isWanted(List<String> filter, String word) {
        return filter.isEmpty() || filter.stream().anyMatch(word::equalsIgnoreCase);
    }

    public void describe(KafkaRequestContext call) {
        DescribeGroupsRequestData request = call.request();
        List<CompletableFuture<DescribedGroup>> described = request.groups().stream()
                .distinct()
                .map(group -> groups.handle(new GroupRequest.Describe(group), call.finished())
                        .thenApply(reply -> described(group, reply, call.version() >= FIRST_VERSION_WITH_NOT_FOUND)))
                .toList();
        call.respondWith(KafkaRequestContext.all(described, all -> new DescribeGroupsResponseData().setGroups(all)));
    }

    private static DescribedGroup described(String groupId, GroupReply reply, boolean canBeUnknown) {
        DescribedGroup groupResult = new DescribedGroup().setGroupId(groupId);
        if (!(reply instanceof GroupReply.Described found)
                || found.description().kind() == GroupKind.SHARE) {
            short code = reply instanceof GroupReply.Refused
                    ? KafkaErrors.code(ApiKeys.DESCRIBE_GROUPS, reply)
                    : Errors.GROUP_ID_NOT_FOUND.code();
            boolean isUnknown = code == Errors.GROUP_ID_NOT_FOUND.code();
            return groupResult
                    .setGroupState(isUnknown ? "Dead" : "")
                    .setErrorCode(isUnknown && !canBeUnknown ? 0 : code);
        }
        GroupOverview group = toKafkaView(found.description());
        groupResult
                .setGroupState(group.state())
                .setProtocolType(group.protocolType())
                .setProtocolData(group.protocolName());
        for (GroupOverview.Member member : group.members()) {
            groupResult
                    .members()
                    .add(new DescribedGroupMember()
                            .setMemberId(member.identity().memberId())
                            .setGroupInstanceId(
                                    member.identity().isStatic()
                                            ? member.identity().instanceId()
                                            : null)
                            .setClientId(member.identity().clientId())
                            .setClientHost("/" + member.identity().clientHost().toLowerCase(Locale.ROOT))
                            .setMemberMetadata(member.metadata().toArray())
                            .setMemberAssignment(member.assignment().toArray()));
        }
        return groupResult;
    }

    public void delete(KafkaRequestContext call) {
        DeleteGroupsRequestData request = call.request();
        List<CompletableFuture<DeletableGroupResult>> deleted = request.groupsNames().stream()
                .map(group -> groups.handle(new GroupRequest.Delete(group), call.finished())
                        .thenCompose(reply -> isOfShareGroup(reply)
                                ? shareGroups.delete(group)
                                : CompletableFuture.completedFuture(reply))
                        .thenApply(reply -> new DeletableGroupResult()
                                .setGroupId(group)
                                .setErrorCode(KafkaErrors.code(call.api(), reply))
                                .setErrorMessage(
                                        reply instanceof GroupReply.Refused refused
                                                ? refused.failure().message()
                                                : null)))
                .toList();
        call.respondWith(KafkaRequestContext.all(deleted, all -> {
            DeleteGroupsResponseData response = new DeleteGroupsResponseData();
            all.forEach(result -> response.results().add(result));
            return response;
        }));
    }

    private static boolean isOfShareGroup(GroupReply deletion) {
        return deletion instanceof GroupReply.Refused refused
                && refused.code() == ErrorCode.INCONSISTENT_GROUP_PROTOCOL;
    }
}
