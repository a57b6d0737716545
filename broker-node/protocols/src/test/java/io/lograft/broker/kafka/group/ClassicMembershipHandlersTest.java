package io.lograft.broker.kafka.group;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.broker.kafka.SampleRequests;
import io.lograft.broker.kafka.ServedBroker;
import io.netty.channel.embedded.EmbeddedChannel;
import java.util.List;
import org.apache.kafka.common.message.JoinGroupRequestData;
import org.apache.kafka.common.message.JoinGroupResponseData;
import org.apache.kafka.common.message.LeaveGroupRequestData;
import org.apache.kafka.common.message.LeaveGroupResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Test;

/** Members of classic groups. */
final class ClassicMembershipHandlersTest {
    @Test
    void aSessionTimeoutOfZeroIsRefused() {
        try (ServedBroker broker = new ServedBroker()) {
            JoinGroupResponseData told =
                    (JoinGroupResponseData) broker.ask(ApiKeys.JOIN_GROUP, new JoinGroupRequestData().setGroupId("g"));
            assertThat(Errors.forCode(told.errorCode())).isEqualTo(Errors.INVALID_SESSION_TIMEOUT);
        }
    }

    @Test
    void aMemberCanLeaveWhileItsFirstJoinWaits() {
        try (ServedBroker broker = new ServedBroker()) {
            short version = ApiKeys.JOIN_GROUP.latestVersion();
            JoinGroupRequestData join = ((JoinGroupRequestData) SampleRequests.of(ApiKeys.JOIN_GROUP, version))
                    .setMemberId("")
                    .setSessionTimeoutMs(10_000)
                    .setRebalanceTimeoutMs(10_000);
            JoinGroupResponseData told = (JoinGroupResponseData) broker.ask(ApiKeys.JOIN_GROUP, join);
            assertThat(told.errorCode()).isEqualTo(Errors.MEMBER_ID_REQUIRED.code());

            EmbeddedChannel waiting =
                    broker.send(SampleRequests.frame(ApiKeys.JOIN_GROUP, version, join.setMemberId(told.memberId())));
            assertThat(waiting.outboundMessages()).isEmpty();
            LeaveGroupResponseData left = (LeaveGroupResponseData) broker.ask(
                    ApiKeys.LEAVE_GROUP,
                    new LeaveGroupRequestData()
                            .setGroupId(join.groupId())
                            .setMembers(
                                    List.of(new LeaveGroupRequestData.MemberIdentity().setMemberId(told.memberId()))));
            assertThat(left.members().getFirst().errorCode()).isZero();
            waiting.finishAndReleaseAll();
        }
    }
}
