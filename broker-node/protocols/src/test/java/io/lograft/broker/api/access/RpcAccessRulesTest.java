package io.lograft.broker.api.access;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lograft.access.AccessRule;
import io.lograft.access.Operation;
import io.lograft.broker.access.SecurityMode;
import io.lograft.broker.access.TestAccess;
import io.lograft.proto.v1.AbortTransactionRequest;
import io.lograft.proto.v1.AdminServiceGrpc;
import io.lograft.proto.v1.AlterTopicRequest;
import io.lograft.proto.v1.DescribeHealthResponse;
import io.lograft.proto.v1.DiagnoseBrokerRequest;
import io.lograft.proto.v1.DiagnosticsServiceGrpc;
import io.lograft.proto.v1.ListClientsRequest;
import io.lograft.proto.v1.LogServiceGrpc;
import io.lograft.proto.v1.PublishBatchRequest;
import io.lograft.proto.v1.PublishOneRequest;
import io.lograft.proto.v1.PublishRequest;
import io.lograft.proto.v1.PublishResponse;
import io.lograft.proto.v1.TransactionServiceGrpc;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

class RpcAccessRulesTest {
    private static final RpcAccessRules RULES = new RpcAccessRules();

    @Test
    void aMethodWithoutARuleIsRefusedEvenToASuperUser() {
        RpcAccessRule<?, ?> rule = RULES.of(AdminServiceGrpc.getDrainBrokerMethod().toBuilder()
                .setFullMethodName("lograft.v1.AdminService/New")
                .build());
        assertThatThrownBy(() -> rule.admit(new TestAccess(SecurityMode.REQUIRED).caller("admin", "")))
                .hasMessageContaining("has no rule");
    }

    @Test
    void anOptionCannotReplaceARule() {
        assertThatThrownBy(() -> new RpcAccessRules().users(AdminServiceGrpc.getDrainBrokerMethod()))
                .hasMessageContaining("has two access rules");
    }

    @Test
    void theAuditLogSaysWhatAChangeDoesWithoutSecrets() {
        TestAccess access = new TestAccess(SecurityMode.REQUIRED);
        access.put();

        RULES.of(AdminServiceGrpc.getAlterTopicMethod())
                .authorize(
                        new AuthorizationContext<>(access.caller("admin", ""), answer -> {}),
                        AlterTopicRequest.newBuilder()
                                .setTopic("orders")
                                .putSet("retention.ms", "5")
                                .putSet("ssl.key.password", "hunter2")
                                .addRemove("segment.ms")
                                .build());

        assertThat(access.audited)
                .singleElement()
                .asString()
                .contains("set: retention.ms=5", "remove: segment.ms", "ssl.key.password=(hidden)")
                .doesNotContain("hunter2");
    }

    @Test
    void anOperatorsAbortIsAuditedWithItsIdAndDeniedToTheProducer() {
        TestAccess access = new TestAccess(SecurityMode.REQUIRED);
        access.put(AccessRule.allow("alice", Operation.WRITE, "transactional-id:billing-1"));
        Consumer<String> abortAs = user -> RULES.of(TransactionServiceGrpc.getAbortTransactionMethod())
                .authorize(
                        new AuthorizationContext<>(access.caller(user, ""), answer -> {}),
                        AbortTransactionRequest.newBuilder()
                                .setTransactionalId("billing-1")
                                .build());

        abortAs.accept("admin");

        assertThat(access.audited).singleElement().asString().contains("admin", "transactional_id: billing-1");
        assertThatThrownBy(() -> abortAs.accept("alice")).hasMessageContaining("may not alter");
    }

    @Test
    void theHealthOfTopicsShowsAUserOnlyItsOwnPartitions() {
        TestAccess access = new TestAccess(SecurityMode.REQUIRED);
        access.put(AccessRule.allow("shop", Operation.READ, "topic:orders"));
        DescribeHealthResponse.Builder all = DescribeHealthResponse.newBuilder().putSinceMs("OFFLINE", 1);
        for (String topic : List.of("orders", "salaries", "")) {
            all.addObservationsBuilder().setTopic(topic).setSubject("a queue").setCause("a key");
            all.addDamagedReplicasBuilder().setTopic(topic + "2");
        }
        DescribeHealthResponse.Builder own = DescribeHealthResponse.newBuilder();
        own.getClusterBuilder();
        own.addObservationsBuilder().setTopic("orders");

        assertThat(ResponseAclFilters.health(access.caller("shop", ""), all.build()))
                .isEqualTo(own.build());
    }

    @Test
    void listingClientsNeedsTheRightToDescribeTheCluster() {
        TestAccess access = new TestAccess(SecurityMode.REQUIRED);
        access.put(
                AccessRule.allow("operator", Operation.DESCRIBE, "cluster"),
                AccessRule.allow("shop", Operation.READ, "topic:*"));
        Consumer<String> listAs = user -> RULES.of(DiagnosticsServiceGrpc.getListClientsMethod())
                .authorize(
                        new AuthorizationContext<>(access.caller(user, ""), answer -> {}),
                        ListClientsRequest.getDefaultInstance());

        listAs.accept("operator");

        assertThatThrownBy(() -> listAs.accept("shop")).hasMessageContaining("may not describe");
    }

    @Test
    void aBrokersReportNeedsTheRightsToDescribeTheClusterAndItsSettings() {
        TestAccess access = new TestAccess(SecurityMode.REQUIRED);
        access.put(
                AccessRule.allow("operator", Operation.DESCRIBE, "cluster"),
                AccessRule.allow("operator", Operation.DESCRIBE_CONFIGS, "cluster"),
                AccessRule.allow("watcher", Operation.DESCRIBE, "cluster"),
                AccessRule.allow("auditor", Operation.DESCRIBE_CONFIGS, "cluster"));
        Consumer<String> askAs = user -> RULES.of(DiagnosticsServiceGrpc.getDiagnoseBrokerMethod())
                .authorize(
                        new AuthorizationContext<>(access.caller(user, ""), answer -> {}),
                        DiagnoseBrokerRequest.getDefaultInstance());

        askAs.accept("operator");

        assertThatThrownBy(() -> askAs.accept("watcher")).hasMessageContaining("may not describe-configs");
        assertThatThrownBy(() -> askAs.accept("auditor")).hasMessageContaining("may not describe ");
    }

    @Test
    void aBatchNeedsTheRightToItsProducersName() {
        TestAccess access = new TestAccess(SecurityMode.REQUIRED);
        access.put(AccessRule.allow("alice", Operation.WRITE, "orders"));
        access.put(AccessRule.allow("bob", Operation.WRITE, "transactional-id:n"));
        Consumer<PublishBatchRequest.Builder> send = batch -> RULES.of(LogServiceGrpc.getPublishBatchMethod())
                .authorize(new AuthorizationContext<>(access.caller("alice", ""), answer -> {}), batch.build());
        PublishBatchRequest.Builder allowed = PublishBatchRequest.newBuilder()
                .addRecords(PublishOneRequest.newBuilder().setTopic("orders"));

        send.accept(allowed);
        assertThatThrownBy(() -> send.accept(allowed.clone().setProducerName("n")))
                .hasMessageContaining("may not write transactional-id:n");
    }

    @Test
    void aPublishStreamEndsWithTheRightToItsProducersName() {
        TestAccess access = new TestAccess(SecurityMode.REQUIRED);
        access.put(AccessRule.allow("alice", Operation.WRITE, "orders"));
        AuthorizationContext<PublishResponse> stream =
                new AuthorizationContext<>(access.caller("alice", ""), answer -> {});
        RULES.of(LogServiceGrpc.getPublishMethod())
                .authorize(
                        stream,
                        PublishRequest.newBuilder()
                                .setTopic("orders")
                                .setProducerName("n")
                                .build());
        assertThat(stream.recheck()).isEmpty();

        access.put(AccessRule.allow("bob", Operation.WRITE, "transactional-id:n"));

        assertThat(stream.recheck().orElseThrow().message()).contains("may not write transactional-id:n");
    }
}
