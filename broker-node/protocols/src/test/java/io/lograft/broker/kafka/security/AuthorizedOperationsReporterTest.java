package io.lograft.broker.kafka.security;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.access.AccessRule;
import io.lograft.access.Operation;
import io.lograft.broker.access.Caller;
import io.lograft.broker.access.SecurityMode;
import io.lograft.broker.access.TestAccess;
import io.lograft.broker.kafka.ServedBroker;
import java.util.List;
import java.util.stream.Stream;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.message.DescribeClusterRequestData;
import org.apache.kafka.common.message.DescribeClusterResponseData;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.junit.jupiter.api.Test;

final class AuthorizedOperationsReporterTest {

    @Test
    void authorizedOperationsIncludeImpliedOnes() {
        TestAccess access = new TestAccess(SecurityMode.REQUIRED);
        access.put(AccessRule.allow("app", Operation.READ, "orders"));
        Caller app = access.caller("app", "");

        assertThat(operations(AuthorizedOperationsReporter.ofTopic(app, "orders")))
                .containsExactly(AclOperation.READ, AclOperation.DESCRIBE);
        assertThat(AuthorizedOperationsReporter.ofTopic(app, "billing")).isZero();
        assertThat(AuthorizedOperationsReporter.ofGroup(app, "orders")).isZero();
        assertThat(AuthorizedOperationsReporter.ofCluster(app)).isZero();
        assertThat(operations(AuthorizedOperationsReporter.ofCluster(access.caller("admin", ""))))
                .contains(AclOperation.ALTER, AclOperation.ALTER_CONFIGS, AclOperation.DESCRIBE);
    }

    @Test
    void descriptionsHaveThemIfTheRequestAsks() {
        try (ServedBroker broker = new ServedBroker()) {
            var unasked = (DescribeClusterResponseData)
                    broker.ask(ApiKeys.DESCRIBE_CLUSTER, new DescribeClusterRequestData());
            var cluster = (DescribeClusterResponseData) broker.ask(
                    ApiKeys.DESCRIBE_CLUSTER,
                    new DescribeClusterRequestData().setIncludeClusterAuthorizedOperations(true));
            var topics = (MetadataResponseData) broker.ask(
                    ApiKeys.METADATA,
                    new MetadataRequestData().setTopics(null).setIncludeTopicAuthorizedOperations(true));

            assertThat(unasked.clusterAuthorizedOperations()).isEqualTo(Integer.MIN_VALUE);
            assertThat(operations(cluster.clusterAuthorizedOperations())).hasSize(7);
            assertThat(operations(topics.topics().find(ServedBroker.TOPIC).topicAuthorizedOperations()))
                    .hasSize(8);
        }
    }

    private static List<AclOperation> operations(int bits) {
        return Stream.of(AclOperation.values())
                .filter(operation -> (bits & 1 << operation.code()) != 0)
                .toList();
    }
}
