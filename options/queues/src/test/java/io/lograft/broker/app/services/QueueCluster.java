package io.lograft.broker.app.services;

import io.grpc.BindableService;
import io.lograft.broker.app.member.MetadataImageLookup;
import io.lograft.broker.queue.runtime.BrokerQueueService;
import io.lograft.broker.queue.runtime.QueueSettingsResolver;
import io.lograft.broker.queue.service.DeadLetterTopicProvisioner;
import io.lograft.broker.queue.service.QueueExistenceChecker;
import io.lograft.broker.replica.runtime.LocalReplicaRegistry;
import io.lograft.broker.service.EffectiveSettingResolver;
import io.lograft.broker.service.FreshMetadataBarrier;
import io.lograft.broker.service.PartitionLeaderLookup;
import io.lograft.broker.service.ProduceBatchDispatcherFixture;
import io.lograft.broker.service.TopicAdminService;
import io.lograft.broker.service.offset.LeaderOffsetLookup;
import io.lograft.broker.service.read.FetchBatchSource;
import io.lograft.broker.service.read.FetchBufferPool;
import io.lograft.broker.service.read.FetchOffsetValidator;
import io.lograft.broker.service.read.PartitionFetchCursorFactory;
import io.lograft.broker.transport.LeaderLookupResult;
import io.lograft.metadata.command.TopicDefaults;
import io.lograft.metadata.control.BrokerSettings;
import io.lograft.metadata.control.ConfiguredTopicDefaults;
import io.lograft.model.BrokerId;
import io.lograft.model.Failure;
import io.lograft.model.FlushMode;
import io.lograft.model.InternalTopic;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** A {@link TransactionalCluster} whose brokers have queues. */
final class QueueCluster extends TransactionalCluster {
    QueueSettingsResolver.DeadLetterCheck deadLetterCheck = (chooser, source, deadLetterTopic) -> true;

    /** The broker that is asked whether a queue exists. If it is null, each broker answers that itself. */
    BrokerId queueCoordinator;

    Optional<Failure> queueAbsence = Optional.empty();

    private final Map<LocalReplicaRegistry, BrokerQueueService> services = new HashMap<>();

    QueueCluster() {
        startAll();
    }

    BrokerQueueService queuesOf(Member broker) {
        return services.get(broker.registry());
    }

    @Override
    List<BindableService> startOptions(BrokerId self, LocalReplicaRegistry registry) {
        BrokerQueueService queues = queues(self, registry);
        services.put(registry, queues);
        return List.of(queues.peerService());
    }

    private BrokerQueueService queues(BrokerId self, LocalReplicaRegistry registry) {
        PartitionLeaderLookup facts = new MetadataImageLookup(metadata::image);
        FreshMetadataBarrier barrier = () -> CompletableFuture.completedFuture(null);
        LeaderOffsetLookup offsets = new LeaderOffsetLookup(registry, facts, barrier, loop);
        return BrokerQueueService.attach(
                new BrokerQueueService.Cluster(
                        self,
                        metadata::image,
                        broker -> Optional.of(linkTo(broker)),
                        topic(InternalTopic.QUEUES),
                        new QueueExistenceChecker(
                                queue -> new LeaderLookupResult.Found(
                                        queueCoordinator == null ? self : queueCoordinator),
                                queue -> CompletableFuture.completedFuture(queueAbsence)),
                        (queue, added) -> deadLetterTopics().topicAdded(queue, added)),
                new BrokerQueueService.Local(
                        ProduceBatchDispatcherFixture.environment(registry, facts, loops),
                        new PartitionFetchCursorFactory(
                                registry,
                                facts,
                                new FetchOffsetValidator(facts, barrier),
                                offsets,
                                () -> FetchBatchSource.LOCAL,
                                FetchBufferPool.unpooled()),
                        offsets,
                        loops,
                        64 << 20),
                new QueueSettingsResolver(
                        BrokerSettings.DEFAULTS,
                        (chooser, source, target) -> deadLetterCheck.allows(chooser, source, target)));
    }

    DeadLetterTopicProvisioner deadLetterTopics() {
        return new DeadLetterTopicProvisioner(
                metadata::image,
                new EffectiveSettingResolver(new BrokerId(1), Map.of()),
                new TopicAdminService(
                        metadata,
                        new ConfiguredTopicDefaults(new TopicDefaults(1, 1, 1, FlushMode.COMMIT), true),
                        metadata::image));
    }
}
