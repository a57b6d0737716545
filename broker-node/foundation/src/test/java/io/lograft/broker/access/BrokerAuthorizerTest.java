package io.lograft.broker.access;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.access.AccessRule;
import io.lograft.access.Operation;
import io.lograft.access.Quota;
import io.lograft.access.Resource;
import io.lograft.broker.text.JsonTrees;
import io.lograft.model.ErrorCode;
import io.lograft.model.Failure;
import io.lograft.model.TopicId;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class BrokerAuthorizerTest {
    private static final Resource ORDERS = Resource.topic("orders");
    private static final Quota.Kind BYTES = Quota.Kind.PRODUCER_BYTE_RATE;

    private final TestAccess access = new TestAccess(SecurityMode.REQUIRED);
    private final Caller alice = access.caller("alice", "one");

    @Test
    void withoutMetadataUsersTryAgainAndASuperUserMayOnlyLook() {
        access.forgetMetadata();
        Caller admin = access.caller("admin", "");
        assertThat(access.authorizer.checkCredentials(alice.identity()).map(Failure::code))
                .contains(ErrorCode.UNAVAILABLE);
        assertThat(admin.authorize(Operation.DESCRIBE, Resource.CLUSTER)).isEmpty();
        assertThat(admin.authorize(Operation.ALTER, Resource.CLUSTER).map(Failure::code))
                .contains(ErrorCode.UNAVAILABLE);
    }

    @Test
    void readsAreAuditedOnceAMinuteAndChangesEachTime() {
        access.put(AccessRule.allow("alice", Operation.ALL, "orders"));
        for (int second = 0; second < 90; second++) {
            alice.authorize(Operation.READ, ORDERS);
            alice.authorize(Operation.ALTER, ORDERS);
            access.pass(1_000);
        }
        assertThat(access.audited).filteredOn(line -> line.contains("\"used\"")).hasSize(2);
        assertThat(access.audited)
                .filteredOn(line -> line.contains("\"change\""))
                .hasSize(90);
    }

    @Test
    void aFloodOfDenialsIsCountedAndEachLineIsOneDocument() {
        access.put();
        IntStream.range(0, 1_000).forEach(number -> alice.authorize(Operation.READ, Resource.group("\"}\n" + number)));
        access.authorizer.tick();

        assertThat(access.audited).hasSize(21).noneMatch(line -> line.contains("\n"));
        assertThat(JsonTrees.text(JsonTrees.parse(access.audited.getFirst()).get("resource")))
                .isEqualTo("group:\"}\n0");
        assertThat(access.audited.getLast()).contains("\"refusals\":\"980\"");
    }

    @Test
    void clientsThatHonorTheirThrottleTimeShareTheirUsersRate() {
        access.put(new Quota(new Quota.Owner(Quota.Owner.EACH, ""), BYTES, 10_000));
        for (int batch = 0; batch < 1_000; batch++) {
            Caller client = access.caller("alice", "client-" + batch % 3);
            access.pass(client.delayMs(BYTES));
            client.charge(BYTES, 1_000);
            access.authorizer.tick();
        }
        // A million bytes, less the second that was saved up and the last batch.
        assertThat(access.nowMs()).isEqualTo(98_900);
        assertThat(access.caller("bob", "client-0").delayMs(BYTES)).isZero();
    }

    @Test
    void plaintextIsTakenFromABrokerOnlyWhileItSaysThatItIsOptional() {
        PlaintextBrokerAllowList peers = new PlaintextBrokerAllowList(access);
        assertThat(List.of(peers.shouldPoll(), peers.shouldPoll(), peers.admitsAny(), peers.shouldPoll()))
                .containsExactly(true, false, false, true);
        peers.record(2, true);
        peers.record(3, true);
        peers.record(3, false);
        assertThat(peers.admitted()).containsExactly(2);
        access.pass(10_000);
        assertThat(peers.admits(2)).isFalse();
    }

    @Test
    void changesWithABrokersCertificateAreAuditedWithTheirDetails() {
        Caller broker =
                Caller.uncounted(access.authorizer, CallerIdentity.broker(2, "10.0.0.2"), "", "AlterTopic", false);

        assertThat(broker.authorize(Operation.ALTER_CONFIGS, ORDERS, () -> "retention.ms=1"))
                .isEmpty();

        assertThat(access.audited).singleElement().asString().contains("\"change\"", "broker-2", "retention.ms=1");
    }

    @Test
    void aRefusalByIdNamesTheTopicOnlyToUsersWhoMaySeeIt() {
        TopicId id = access.createTopic("secret");
        access.put(AccessRule.allow("bob", Operation.DESCRIBE, "secret"));

        Failure hidden = alice.authorize(Operation.DELETE, id).orElseThrow();

        assertThat(hidden.code()).isEqualTo(ErrorCode.TOPIC_AUTHORIZATION_FAILED);
        assertThat(hidden.message()).contains(id.toString()).doesNotContain("secret");
        assertThat(access.caller("bob", "")
                        .authorize(Operation.DELETE, id)
                        .orElseThrow()
                        .message())
                .contains("topic:secret");
    }
}
