package io.lograft.broker.api;

import io.lograft.broker.Founding;
import io.lograft.broker.MetadataCommandFixture;
import io.lograft.broker.service.ClusterState;
import io.lograft.broker.service.MetadataCommandSubmitter;
import io.lograft.metadata.command.BrokerAddress;
import io.lograft.metadata.command.LostReplica;
import io.lograft.metadata.command.MetadataCommand;
import io.lograft.metadata.command.MetadataCommandReply;
import io.lograft.metadata.command.MetadataRecord;
import io.lograft.metadata.control.ConfiguredTopicDefaults;
import io.lograft.metadata.control.MetadataCommandDispatcher;
import io.lograft.metadata.control.MetadataCommandResult;
import io.lograft.metadata.image.ClusterImage;
import io.lograft.model.BrokerId;
import io.lograft.model.PartitionId;
import io.lograft.model.TopicId;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;

/** A cluster of three brokers whose metadata are in this object; commands are carried out at once. */
public final class ClusterFixture implements ClusterState, MetadataCommandSubmitter {
    public final List<MetadataCommand> commands = new ArrayList<>();
    public final Map<BrokerId, BrokerAddress> external = new TreeMap<>();
    private volatile ClusterImage image = ClusterImage.empty();
    public volatile Optional<BrokerId> controller = Optional.of(new BrokerId(1));

    public ClusterFixture() {
        image = image.apply(1, List.of(Founding.record("cluster-a")));
        for (int id = 1; id <= 3; id++) {
            carryOut(MetadataCommandFixture.registerBroker(
                    new BrokerId(id), new UUID(0, id), "", new BrokerAddress("host-" + id, 7400, ""), List.of(), true));
            carryOut(new MetadataCommand.UnfenceBroker(
                    image.brokers().get(new BrokerId(id)).ref(), List.of()));
        }
    }

    /** Applies records as they are, for a state that no command makes. */
    public void apply(List<MetadataRecord> records) {
        image = image.apply(image.index() + 1, records);
    }

    public void topic(String name, int partitions) {
        carryOut(new MetadataCommand.CreateTopic(
                new TopicId(7, image.index()),
                name,
                partitions,
                3,
                new TreeMap<>(),
                ConfiguredTopicDefaults.STANDARD.resolve(image),
                0,
                false,
                false,
                false));
    }

    /** The broker registers anew and says that it lost its replica of the first topic's first partition. */
    public void restart(int id) {
        restart(id, LostReplica.Cause.DISK);
    }

    /** Restarts a broker, which reports an empty log of the first partition. */
    public void restart(int id, LostReplica.Cause cause) {
        BrokerId broker = new BrokerId(id);
        carryOut(MetadataCommandFixture.registerBroker(
                broker, new UUID(1, id), "", new BrokerAddress("host-" + id, 7400, ""), List.of(), true));
        PartitionId partition = new PartitionId(image.topics().iterator().next().id(), 0);
        carryOut(new MetadataCommand.UnfenceBroker(
                image.brokers().get(broker).ref(), List.of(LostReplica.withoutMissingLog(partition, cause, -1, 0))));
    }

    @Override
    public Optional<BrokerAddress> externalAddress(BrokerId broker) {
        return Optional.ofNullable(external.get(broker));
    }

    public void fence(int id) {
        carryOut(new MetadataCommand.FenceBrokers(
                List.of(image.brokers().get(new BrokerId(id)).ref())));
    }

    public MetadataCommandReply carryOut(MetadataCommand command) {
        MetadataCommandResult decision = MetadataCommandDispatcher.decide(image, image.index() + 1, command);
        image = image.apply(image.index() + 1, decision.records());
        return decision.reply();
    }

    @Override
    public CompletableFuture<MetadataCommandReply> submit(MetadataCommand command) {
        commands.add(command);
        return CompletableFuture.completedFuture(carryOut(command));
    }

    @Override
    public BrokerId self() {
        return new BrokerId(1);
    }

    @Override
    public ClusterImage image() {
        return image;
    }

    @Override
    public Optional<BrokerId> controller() {
        return controller;
    }

    @Override
    public List<BrokerId> voters() {
        return List.of(new BrokerId(1), new BrokerId(2));
    }

    @Override
    public List<BrokerId> configuredVoters() {
        return List.of(new BrokerId(1), new BrokerId(2), new BrokerId(3));
    }
}
