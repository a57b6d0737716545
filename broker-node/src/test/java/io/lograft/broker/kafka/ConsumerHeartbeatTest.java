package io.lograft.broker.kafka;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatRequestData;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Members whose partitions the coordinator assigns. */
final class ConsumerHeartbeatTest {
    private final ServedBroker broker = new ServedBroker();

    @AfterEach
    void stop() {
        broker.close();
    }

    private ConsumerGroupHeartbeatResponseData ask(ConsumerGroupHeartbeatRequestData request) {
        return (ConsumerGroupHeartbeatResponseData) broker.ask(ApiKeys.CONSUMER_GROUP_HEARTBEAT, request);
    }

    private static ConsumerGroupHeartbeatRequestData joining() {
        return new ConsumerGroupHeartbeatRequestData()
                .setGroupId("readers")
                .setMemberId("one")
                .setMemberEpoch(0)
                .setRebalanceTimeoutMs(60_000)
                .setTopicPartitions(List.of());
    }

    /** By this code a client tells its program what is wrong; by others it tries again. */
    @Test
    void aPatternThatIsNoneIsCalledSo() {
        ConsumerGroupHeartbeatResponseData answer = ask(joining().setSubscribedTopicRegex("orders("));
        assertThat(Errors.forCode(answer.errorCode())).isEqualTo(Errors.INVALID_REGULAR_EXPRESSION);
        assertThat(answer.errorMessage()).contains("orders(");
        assertThat(ask(joining().setSubscribedTopicRegex("ord.*")).errorCode()).isZero();
    }

    /** Each request here comes by a new connection. */
    @Test
    void whatAMemberLeavesOutStaysAsItWas() {
        ConsumerGroupHeartbeatResponseData joined =
                ask(joining().setInstanceId("i").setSubscribedTopicNames(List.of(ServedBroker.TOPIC)));
        assertThat(joined.assignment().topicPartitions()).isNotEmpty();
        ConsumerGroupHeartbeatResponseData next = ask(new ConsumerGroupHeartbeatRequestData()
                .setGroupId("readers")
                .setMemberId("one")
                .setMemberEpoch(joined.memberEpoch()));
        assertThat(next).isEqualTo(joined);
    }
}
