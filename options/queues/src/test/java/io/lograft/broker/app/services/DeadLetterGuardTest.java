package io.lograft.broker.app.services;

import static io.lograft.broker.app.services.QueueBench.LETTERS;
import static io.lograft.broker.app.services.QueueBench.QUEUE;
import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.access.AccessRule;
import io.lograft.access.Operation;
import io.lograft.access.RoleMember;
import io.lograft.broker.access.Caller;
import io.lograft.broker.access.CallerIdentity;
import io.lograft.broker.access.SecurityMode;
import io.lograft.broker.access.TestAccess;
import io.lograft.broker.queue.QueuePartitionAdminOperation;
import io.lograft.broker.queue.QueueSettlement;
import io.lograft.broker.queue.service.DeadLetterTopicAuthorizer;
import io.lograft.broker.queue.service.DeadLetterTopicProvisioner;
import io.lograft.broker.service.DynamicConfigService;
import io.lograft.metadata.command.MetadataCommand;
import io.lograft.metadata.command.MetadataCommandReply;
import io.lograft.metadata.command.SettingsOwner;
import io.lograft.metadata.setting.ProducedRecordSettingTable;
import io.lograft.model.PartitionId;
import io.lograft.model.Problem;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Who may choose a dead-letter topic, and with which settings it is made. */
final class DeadLetterGuardTest {
    private static final String TOPIC = "errors.deadletterqueue.topic.name";
    private static final String COPY = "errors.deadletterqueue.copy.record.enable";
    private static final Map<String, String> TAKES_LETTERS = Map.of("errors.deadletterqueue.group.enable", "true");

    private final QueueBench bench = new QueueBench();
    private final TestAccess access = new TestAccess(SecurityMode.REQUIRED);
    private final DeadLetterTopicProvisioner topics = bench.cluster.deadLetterTopics();

    DeadLetterGuardTest() {
        bench.cluster.deadLetterCheck = (chooser, source, target) ->
                access.authorizer.mayKeepCopying(CallerIdentity.parse(chooser), source, target);
    }

    private MetadataCommandReply set(String user, Map<String, String> settings) {
        return set(access.caller(user, "test"), settings);
    }

    private MetadataCommandReply set(Caller user, Map<String, String> settings) {
        return bench.cluster.await(new DeadLetterTopicAuthorizer(topics, bench.queues())
                .change(
                        Optional.of(user),
                        new DeadLetterTopicAuthorizer.Change(QUEUE, settings, List.of(), List.of(), false),
                        (set, removed, isValidateOnly) -> new DynamicConfigService(bench.cluster.metadata)
                                .alter(SettingsOwner.group(QUEUE), set, removed, isValidateOnly)));
    }

    private void read(String topic, Map<String, String> settings) {
        bench.run(bench.createTopic(topic, settings), new QueuePartitionAdminOperation.Start());
    }

    private Map<String, String> settingsOf(String topic) {
        return bench.cluster.metadata.image().topic(topic).orElseThrow().configs();
    }

    private void allowEve(Operation operation, String resource) {
        access.put(AccessRule.allow("eve", operation, resource));
    }

    @Test
    void aUserCannotSendLettersToATopicThatSheMayNotWrite() {
        read("eve", Map.of());
        bench.createTopic("dlq.pay", TAKES_LETTERS);
        allowEve(Operation.ALL, "topic:eve*");

        assertThat(set("eve", Map.of(TOPIC, "dlq.pay")).message()).contains("may not write", "dlq.pay");
        assertThat(topics.nameOf(QUEUE)).isEmpty();

        allowEve(Operation.WRITE, "topic:dlq.pay");
        assertThat(set("eve", Map.of(TOPIC, "dlq.pay")).isOk()).isTrue();
    }

    @Test
    void aUserCannotDivertRecordsThatSheMayNotReadNorLearnTheirTopic() {
        allowEve(Operation.ALL, "topic:eve*");
        assertThat(set("eve", Map.of(TOPIC, "eve-loot")).message())
                .as("before the queue has topics")
                .contains("may not read", QUEUE);

        allowEve(Operation.ALL, "group:*");
        read("secret", Map.of());

        assertThat(set("eve", Map.of(TOPIC, "eve-loot")).message())
                .contains("may not read")
                .doesNotContain("secret");
        assertThat(bench.cluster.metadata.image().topic("eve-loot")).isEmpty();
    }

    @Test
    void switchingTheCopiesOnNeedsTheSameRightsButRepeatingASettingNeedsNone() {
        read("secret", Map.of());
        assertThat(set("admin", Map.of(TOPIC, LETTERS, COPY, "false")).isOk()).isTrue();

        assertThat(set("eve", Map.of(TOPIC, LETTERS, COPY, "false", "share.order", "key"))
                        .isOk())
                .isTrue();
        assertThat(set("eve", Map.of(COPY, "true")).error().isDenial()).isTrue();
        assertThat(set("eve", Map.of(COPY, "")).error().isDenial()).isTrue();
    }

    @Test
    void aMissingTopicNeedsTheRightToCreateIt() {
        read("eve", Map.of());
        allowEve(Operation.READ, "topic:eve");
        allowEve(Operation.WRITE, "topic:*");

        assertThat(set("eve", Map.of(TOPIC, LETTERS)).message()).contains("may not create");
    }

    @Test
    void aLoopATopicThatTakesNoLettersAndAWrongSettingAreRefusedWithoutATrace() {
        read("orders", TAKES_LETTERS);
        bench.createTopic("plain", Map.of());

        assertThat(set("admin", Map.of(TOPIC, "orders")).message()).contains("its own dead-letter topic");
        assertThat(set("admin", Map.of(TOPIC, "plain")).message()).contains("takes no dead letters");
        assertThat(set("admin", Map.of(TOPIC, LETTERS, "share.order", "random")).isOk())
                .isFalse();
        assertThat(bench.cluster.metadata.image().topic(LETTERS)).isEmpty();
    }

    @Test
    void aNewTopicKeepsLettersAsWellAsTheQueuesTopicsKeepRecords() {
        read("scans", Map.of("retention.ms", "2592000000", "max.message.bytes", "10000000"));
        read("jobs", Map.of("remote.storage.enable", "true"));

        assertThat(set("admin", Map.of(TOPIC, "failed")).message()).isEmpty();

        assertThat(settingsOf("failed"))
                .containsAllEntriesOf(TAKES_LETTERS)
                .containsEntry("retention.ms", "2592000000")
                .containsEntry("max.message.bytes", Integer.toString(ProducedRecordSettingTable.BATCH_BYTES_LIMIT))
                .containsEntry("remote.storage.enable", "true")
                .containsEntry("remote.upload.interval.ms", "10000");
        assertThat(topics.requiredChanges(QUEUE, List.of("scans", "jobs"))).isEmpty();
    }

    @Test
    void aMissingTopicIsNotCreatedWhileTheDeletedOneCanBeRestored() {
        bench.createTopic(LETTERS, Map.of("remote.storage.enable", "true"));
        bench.cluster.await(bench.cluster.metadata.submit(new MetadataCommand.DeleteTopic(LETTERS, Optional.empty())));

        assertThat(set("admin", Map.of(TOPIC, LETTERS)).message()).contains("topic purge " + LETTERS);
        assertThat(bench.cluster.metadata.image().topic(LETTERS)).isEmpty();
    }

    @Test
    void aLaterDefaultDoesNotCompactTheLetters() {
        read("orders", Map.of("cleanup.policy", "delete"));
        assertThat(set("admin", Map.of(TOPIC, LETTERS)).message()).isEmpty();

        MetadataCommandReply reply = bench.cluster.await(new DynamicConfigService(bench.cluster.metadata)
                .alter(SettingsOwner.ALL_BROKERS, Map.of("log.cleanup.policy", "compact"), List.of(), false));

        assertThat(reply.message()).isEmpty();
        assertThat(topics.requiredChanges(QUEUE, List.of("orders"))).isEmpty();
    }

    @Test
    void theQueuesOwnTopicGrowsWithEachTopicThatIsAddedAndNeverShrinks() {
        assertThat(set("admin", Map.of(TOPIC, LETTERS)).message()).isEmpty();

        read("table", Map.of("cleanup.policy", "compact", "remote.storage.enable", "true"));
        read("short", Map.of("retention.ms", "1000"));

        assertThat(settingsOf(LETTERS))
                .containsEntry("retention.ms", "-1")
                .containsEntry("remote.storage.enable", "true");
    }

    @Test
    void aUsersTopicIsLeftAloneAndItsShortcomingsAreNamed() {
        bench.createTopic("mine", Map.of("errors.deadletterqueue.group.enable", "true", "cleanup.policy", "compact"));
        Map<String, String> before = settingsOf("mine");
        assertThat(set("admin", Map.of(TOPIC, "mine")).isOk()).isTrue();

        read("scans", Map.of("retention.ms", "-1", "max.message.bytes", "10000000", "remote.storage.enable", "true"));

        assertThat(settingsOf("mine")).isEqualTo(before);
        assertThat(topics.requiredChanges(QUEUE, List.of("scans")))
                .containsOnlyKeys("cleanup.policy", "retention.ms", "max.message.bytes", "remote.storage.enable");
    }

    @Test
    void aChoiceWithAGroupsRightsIsTheGroupsAndEndsWithItsRights() {
        PartitionId invoices = bench.createTopic("billing-invoices", Map.of());
        bench.run(invoices, new QueuePartitionAdminOperation.Start());
        PartitionId letters = bench.createTopic("billing-letters", TAKES_LETTERS);
        bench.createTopic("eve-letters", TAKES_LETTERS);
        allowEve(Operation.ALL, "topic:eve*");
        access.put(
                AccessRule.allow("Role:billing", Operation.ALL, "topic:billing-*"),
                RoleMember.ofGroup("billing", "/billing"));
        Caller eve = Caller.uncounted(access.authorizer, TestAccess.withToken("eve", "/billing"), "", "Test", false);

        assertThat(set(eve, Map.of(TOPIC, "eve-letters")).message()).contains("both rights");
        assertThat(set(eve, Map.of(TOPIC, "billing-letters")).message()).isEmpty();
        bench.produce(invoices, List.of("a"));
        bench.work(invoices, QueueSettlement.Kind.REJECT);
        bench.cluster.pass(2_000);
        assertThat(bench.cluster.replica(letters).view().highWatermark()).isEqualTo(1);

        access.put(AccessRule.allow("Role:billing", Operation.WRITE, "topic:billing-letters")
                .denying());
        bench.produce(invoices, List.of("b"));
        bench.work(invoices, QueueSettlement.Kind.REJECT);
        bench.cluster.pass(2_000);
        assertThat(bench.cluster.replica(letters).view().highWatermark()).isEqualTo(1);
        assertThat(bench.run(invoices, new QueuePartitionAdminOperation.Describe())
                        .getObstacle())
                .contains("their group may not write");
    }

    @Test
    void aLaterTopicSendsNoLettersUntilAUserWhoMayReadItHasChosen() {
        read("eve", Map.of());
        PartitionId letters = bench.createTopic("eve-letters", TAKES_LETTERS);
        allowEve(Operation.ALL, "topic:eve*");
        assertThat(set("eve", Map.of(TOPIC, "eve-letters")).message()).isEmpty();

        PartitionId secret = bench.createTopic("secret", Map.of());
        bench.produce(secret, List.of("a"));
        bench.work(secret, QueueSettlement.Kind.REJECT);
        set("eve", Map.of(TOPIC, "eve-letters", "errors.deadletterqueue.chosen.by", "CERTIFICATE host admin"));
        set("eve", Map.of("errors.deadletterqueue.chosen.by", ""));
        bench.cluster.pass(2_000);
        assertThat(bench.cluster.replica(letters).view().highWatermark()).isZero();
        assertThat(bench.run(secret, new QueuePartitionAdminOperation.Describe())
                        .getObstacle())
                .contains("may not read this topic");
        assertThat(bench.cluster.replica(secret).unserved().unserved())
                .as("what the cluster's health is told")
                .singleElement()
                .matches(one -> one.flow().kind() == Problem.QUEUES_FAILING)
                .matches(one -> one.cause().contains("may not read this topic"));

        assertThat(set("admin", Map.of(TOPIC, "eve-letters")).message()).isEmpty();
        bench.cluster.pass(2_000);
        assertThat(bench.cluster.replica(letters).view().highWatermark()).isEqualTo(1);
        assertThat(bench.cluster.replica(secret).unserved().unserved()).isEmpty();
    }
}
