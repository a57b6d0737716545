package io.lograft.broker.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.access.AccessRule;
import io.lograft.access.Operation;
import io.lograft.broker.Founding;
import io.lograft.broker.MetadataCommandFixture;
import io.lograft.broker.log.config.LogConfig;
import io.lograft.broker.log.config.TopicTieredStorageConfig;
import io.lograft.broker.replica.runtime.DesiredReplicaState;
import io.lograft.broker.validation.ProduceRules;
import io.lograft.metadata.command.BrokerAddress;
import io.lograft.metadata.command.BrokerRef;
import io.lograft.metadata.command.DirectoryId;
import io.lograft.metadata.command.MetadataCommand;
import io.lograft.metadata.command.SettingsOwner;
import io.lograft.metadata.command.TopicDefaults;
import io.lograft.metadata.control.MetadataCommandDispatcher;
import io.lograft.metadata.control.MetadataCommandResult;
import io.lograft.metadata.image.ClusterImage;
import io.lograft.model.BrokerId;
import io.lograft.model.Deletion;
import io.lograft.model.PartitionId;
import io.lograft.model.TopicId;
import io.lograft.model.TopicPartition;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/** What a broker's replicas hear of the metadata. */
class ReplicaMetadataApplierTest {
    private static final BrokerId SELF = new BrokerId(1);

    private int visitCount;
    private final List<DesiredReplicaState> configured = new ArrayList<>();
    private final ReplicaMetadataApplier feed = new ReplicaMetadataApplier(
            SELF,
            new Keeper(),
            new ReplicaDefaults(-1, LogConfig.DEFAULTS, ProduceRules.of(1 << 20), TopicTieredStorageConfig.DEFAULTS),
            () -> visitCount++);
    private ClusterImage image = ClusterImage.empty();

    private final class Keeper implements ReplicaAssignmentListener {
        @Override
        public void configure(DesiredReplicaState spec, DirectoryId directory) {
            configured.add(spec);
        }

        @Override
        public void remove(PartitionId partition, TopicPartition name) {}

        @Override
        public void topicRemoved(TopicId topic) {}

        @Override
        public void imageReplaced(ClusterImage whole) {}

        @Override
        public void removeUnknown(Map<PartitionId, DirectoryId> known) {}
    }

    private void submit(MetadataCommand command) {
        ClusterImage before = image;
        MetadataCommandResult decision = MetadataCommandDispatcher.decide(before, before.index() + 1, command);
        assertThat(decision.reply().isOk()).as("%s", decision.reply()).isTrue();
        image = before.apply(before.index() + 1, decision.records());
        feed.imageChanged(before, image, Optional.of(decision.records()));
    }

    private void createTopic(int id, String name, boolean isInternal) {
        submit(new MetadataCommand.CreateTopic(
                new TopicId(id, id), name, 1, 1, new TreeMap<>(), TopicDefaults.STANDARD, 0, isInternal, false, false));
    }

    private void start() {
        Founding.commands("cluster").forEach(this::submit);
        submit(MetadataCommandFixture.registerBroker(
                SELF, new UUID(1, 1), "", new BrokerAddress("host", 7400, ""), List.of(), true));
        long epoch = image.brokers().get(SELF).epoch();
        feed.registered(epoch);
        submit(new MetadataCommand.UnfenceBroker(new BrokerRef(SELF, epoch), List.of()));
        createTopic(1, "orders", false);
        createTopic(2, "__consumer_offsets", true);
        configured.clear();
    }

    private int visitsOf(MetadataCommand command) {
        visitCount = 0;
        submit(command);
        return visitCount;
    }

    private static MetadataCommand set(SettingsOwner owner, String key, String value) {
        return new MetadataCommand.AlterSettings(owner, new TreeMap<>(Map.of(key, value)), new TreeSet<>(), false);
    }

    @Test
    void aChangeVisitsOnlyTheReplicasThatItConcerns() {
        start();
        assertThat(visitsOf(new MetadataCommand.AddPartitions("orders", 50, 0, 0)))
                .isEqualTo(49);
        createTopic(3, "small", false);
        BrokerAddress address = new BrokerAddress("other", 7400, "");
        BrokerRef own = image.brokers().get(SELF).ref();

        assertThat(visitsOf(new MetadataCommand.DeleteTopic("small", Optional.empty())))
                .isEqualTo(1);
        assertThat(List.of(
                        new MetadataCommand.AlterAccess(
                                List.of(AccessRule.allow("ann", Operation.READ, "orders")), List.of()),
                        set(SettingsOwner.ALL_BROKERS, "logging.level", "debug"),
                        set(SettingsOwner.group("readers"), "consumer.session.timeout.ms", "50000"),
                        new MetadataCommand.AnnounceKafkaAddresses(own, List.of(address)),
                        MetadataCommandFixture.registerBroker(
                                new BrokerId(2), new UUID(2, 2), "", address, List.of(), true),
                        set(SettingsOwner.broker(new BrokerId(2)), "log.retention.ms", "77")))
                .allSatisfy(command -> assertThat(visitsOf(command)).isZero());
        assertThat(visitsOf(set(SettingsOwner.ALL_BROKERS, "log.retention.ms", "77")))
                .isEqualTo(51);
    }

    @Test
    void theReplicasOfATopicShareItsParsedSettings() {
        start();
        submit(new MetadataCommand.AddPartitions("orders", 2, 0, 0));
        submit(new MetadataCommand.AddPartitions("orders", 3, 0, 0));

        assertThat(configured).hasSize(2);
        assertThat(configured.getLast().log()).isSameAs(configured.getFirst().log());
    }

    @Test
    void settingsOfAllBrokersReachReplicasThatRun() {
        start();

        submit(new MetadataCommand.AlterSettings(
                SettingsOwner.ALL_BROKERS, new TreeMap<>(Map.of("log.retention.ms", "77")), new TreeSet<>(), false));
        assertThat(configured).as("the groups' topic is left alone").hasSize(1);
        assertThat(configured.getFirst().name().topic()).isEqualTo("orders");
        assertThat(configured.getFirst().log().cleanup().retention().ms()).isEqualTo(77);
    }

    @Test
    void aPauseOfDeletionsReachesAllButInternalTopicsAndKeepsTheirObjects() {
        start();
        submit(new MetadataCommand.AlterTopic(
                "orders", new TreeMap<>(Map.of("remote.log.delete.on.disable", "true")), new TreeSet<>(), false));
        configured.clear();

        for (String isPaused : List.of("true", "false")) {
            submit(new MetadataCommand.AlterSettings(
                    SettingsOwner.ALL_BROKERS,
                    new TreeMap<>(Map.of("deletions.paused", isPaused)),
                    new TreeSet<>(),
                    false));
        }

        assertThat(configured)
                .map(spec -> spec.name().topic() + " " + !spec.log().cleanup().allows(Deletion.BY_SIZE) + " "
                        + spec.remote().config().mode())
                .containsExactly("orders true KEEP", "orders false DISCARD");
    }
}
