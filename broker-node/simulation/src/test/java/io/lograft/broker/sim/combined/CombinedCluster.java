package io.lograft.broker.sim.combined;

import io.grpc.BindableService;
import io.lograft.broker.coordinator.CoordinatorTopic;
import io.lograft.broker.sim.SimCluster;
import io.lograft.broker.sim.SimProcess;
import io.lograft.broker.sim.SimTenant;
import io.lograft.broker.sim.world.SimWorld;
import io.lograft.metadata.command.MetadataCommand;
import io.lograft.metadata.command.MetadataCommandReply;
import io.lograft.metadata.command.PartitionElectionKind;
import io.lograft.metadata.image.ClusterImage;
import io.lograft.metadata.image.PartitionImage;
import io.lograft.metadata.image.TopicImage;
import io.lograft.model.InternalTopic;
import io.lograft.model.PartitionId;
import io.lograft.model.TopicId;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.TreeMap;

/** The life of one cluster in a run, as its clients and operators see it. */
final class CombinedCluster implements SimTenant {
    private final CombinedRun run;
    private final SimWorld world;
    private final int number;
    private final Map<Integer, CombinedBroker> brokers = new HashMap<>();
    /** The metadata's index at which each topic was last created or restored. */
    private final Map<TopicId, Long> createdAt = new HashMap<>();

    /** The definitions that each topic has had, by the metadata's index at which it got them. */
    private final Map<TopicId, NavigableMap<Long, Definition>> definitions = new HashMap<>();

    private final SimCluster sim;

    /** A topic's name and settings. Both change when a restored topic takes its name. */
    record Definition(String name, Map<String, String> settings) {
        static Definition of(TopicImage topic) {
            return new Definition(topic.name(), topic.configs());
        }
    }

    /** {@code number} is 1 for the first cluster of the run. */
    CombinedCluster(CombinedRun run, int number) {
        this.run = run;
        this.world = run.world();
        this.number = number;
        this.sim = new SimCluster(world, this);
    }

    @Override
    public String clusterId() {
        return "sim-" + number;
    }

    @Override
    public List<BindableService> start(SimProcess process) {
        CombinedBroker broker = new CombinedBroker(this, process);
        brokers.put(process.id(), broker);
        List<BindableService> services = new ArrayList<>(broker.services());
        run.parts().forEach(part -> services.addAll(part.wire(broker)));
        return services;
    }

    @Override
    public void metadataChanged(ClusterImage before, ClusterImage now) {
        now.topics().stream()
                .filter(topic -> before.topic(topic.id()).isEmpty())
                .forEach(topic -> createdAt.put(topic.id(), now.index()));
        now.topics().stream()
                .filter(topic ->
                        !before.topic(topic.id()).map(Definition::of).equals(Optional.of(Definition.of(topic))))
                .forEach(topic -> definitions
                        .computeIfAbsent(topic.id(), absent -> new TreeMap<>())
                        .put(now.index(), Definition.of(topic)));
        run.ledger().metadataChanged(before, now);
    }

    @Override
    public void compacts(PartitionId partition, long end) {
        run.ledger().compacts(partition, end);
    }

    /** The users' topics that exist now, and that the metadata of this index have too. */
    List<TopicImage> topicsUnchangedSince(long index) {
        return image().topics().stream()
                .filter(topic -> !topic.internal() && createdAt.get(topic.id()) <= index)
                .toList();
    }

    /** The definition that a topic had at this index, and all later ones. */
    Collection<Definition> definitionsSince(TopicId topic, long index) {
        NavigableMap<Long, Definition> all = definitions.get(topic);
        return all.tailMap(all.floorKey(index)).values();
    }

    /**
     * Ends the faults that last. A topic that is restored while brokers are down may get its only replica on a broker whose
     * disk is lost already. Only an operator's unclean election gives it a leader.
     */
    void mend() {
        sim.mend();
        List<PartitionId> stranded = sim.partitions().stream()
                .filter(id -> image().hostedPartition(id)
                        .filter(partition -> !partition.hasLeader()
                                && partition.replicas().size() == 1
                                && !partition.reports().isEmpty())
                        .isPresent())
                .toList();
        if (!stranded.isEmpty()) {
            administer(new MetadataCommand.ElectLeaders(stranded, PartitionElectionKind.UNCLEAN));
        }
    }

    // ---- for clients

    /** A client's timer, which ends with the cluster. */
    void after(long delayMs, Runnable action) {
        world.after(delayMs, () -> {
            if (!sim.isLost()) {
                action.run();
            }
        });
    }

    /** Returns false if there is no controller, or if it refuses. */
    boolean administer(MetadataCommand command) {
        return sim.quorum()
                .administer(command)
                .filter(MetadataCommandReply::isOk)
                .isPresent();
    }

    /** The metadata as the quorum has them. */
    ClusterImage image() {
        return sim.quorum().image();
    }

    /** Those of the topic that has this name now, if one has. */
    List<Incarnation> partitions(String topic) {
        return image().topic(topic).map(CombinedTopics::partitions).orElse(List.of()).stream()
                .map(run.ledger()::incarnation)
                .toList();
    }

    /** False while the topic is deleted. */
    boolean has(Incarnation partition) {
        return image().partition(partition.id()).isPresent()
                && run.ledger().incarnation(partition.id()).equals(partition);
    }

    /** Empty while there is no such partition. */
    OptionalInt leaderEpoch(PartitionId partition) {
        return image().partition(partition).stream()
                .mapToInt(PartitionImage::leaderEpoch)
                .findFirst();
    }

    /** The partition whose leader coordinates a key. Empty until its topic is created. */
    Optional<PartitionId> coordinator(InternalTopic topic, String key) {
        return image().topic(topic.topicName())
                .map(found -> new PartitionId(
                        found.id(),
                        CoordinatorTopic.partitionOf(key, found.partitions().size())));
    }

    CombinedBroker broker(SimProcess process) {
        return brokers.get(process.id());
    }

    /** Empty if the broker that was drawn is down. */
    Optional<CombinedBroker> anyBroker() {
        return Optional.ofNullable(sim.process(world.between(1, sim.size()))).map(this::broker);
    }

    /** The one that is in charge of the backups. Empty if it is down. */
    Optional<CombinedBroker> taskOwner() {
        return image().brokers().keySet().stream()
                .filter(image()::isTaskOwner)
                .findFirst()
                .map(id -> sim.process(id.value()))
                .map(this::broker);
    }

    /** Kills a broker's process. It starts again a few seconds later. */
    void kill(int broker) {
        sim.machine(broker).crash();
        sim.restartLater(sim.machine(broker));
    }

    boolean isHealed() {
        return sim.isHealed();
    }

    int number() {
        return number;
    }

    SimCluster sim() {
        return sim;
    }

    CombinedRun run() {
        return run;
    }
}
