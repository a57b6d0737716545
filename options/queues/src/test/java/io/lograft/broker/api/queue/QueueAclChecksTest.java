package io.lograft.broker.api.queue;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.access.AccessRule;
import io.lograft.access.Operation;
import io.lograft.broker.access.SecurityMode;
import io.lograft.broker.access.TestAccess;
import io.lograft.proto.v1.DescribeQueueResponse;
import org.junit.jupiter.api.Test;

/** Tests what a caller learns of a queue. */
final class QueueAclChecksTest {
    @Test
    void aQueueWhoseTopicIsHiddenDiffersFromOneWithoutTopics() {
        TestAccess access = new TestAccess(SecurityMode.REQUIRED);
        access.put(AccessRule.allow("alice", Operation.READ, "topic:mine"));

        for (String topic : new String[] {"mine", "other"}) {
            DescribeQueueResponse shown = QueueAclChecks.described(
                    access.caller("alice", ""),
                    DescribeQueueResponse.newBuilder().addTopics(topic).build());

            assertThat(shown.getHasHiddenTopics()).isEqualTo(topic.equals("other"));
            assertThat(shown.getTopicsList()).doesNotContain("other");
        }
    }
}
