package io.lograft.broker.app.queue.wiring;

import io.lograft.broker.access.CallerIdentity;
import io.lograft.broker.api.queue.QueueAccessRules;
import io.lograft.broker.api.queue.QueueRedriveHandler;
import io.lograft.broker.api.queue.QueueServiceApi;
import io.lograft.broker.api.queue.QueueSettingsView;
import io.lograft.broker.api.queue.RedriveOffsetCommitter;
import io.lograft.broker.app.extension.BrokerCore;
import io.lograft.broker.app.process.ThreadPoolSizing;
import io.lograft.broker.app.services.CoordinatorServices;
import io.lograft.broker.app.services.GrpcServiceFactory;
import io.lograft.broker.app.services.ProduceAndFetchServices;
import io.lograft.broker.budget.MemoryBudgetCategory;
import io.lograft.broker.concurrent.EventLoopGroup;
import io.lograft.broker.coordinator.CoordinatorTopic;
import io.lograft.broker.gateway.queue.SimpleApiQueueClient;
import io.lograft.broker.group.share.ShareGroup;
import io.lograft.broker.kafka.share.ShareRequests;
import io.lograft.broker.metrics.Metric;
import io.lograft.broker.monitoring.BacklogSource;
import io.lograft.broker.monitoring.BlockedLoopObserver;
import io.lograft.broker.monitoring.MetricsHistoryRecorder;
import io.lograft.broker.queue.QueueReports;
import io.lograft.broker.queue.runtime.BrokerQueueService;
import io.lograft.broker.queue.runtime.QueueSettingsResolver;
import io.lograft.broker.queue.runtime.RedriveRunner;
import io.lograft.broker.queue.service.DeadLetterTopicAuthorizer;
import io.lograft.broker.queue.service.DeadLetterTopicProvisioner;
import io.lograft.broker.queue.service.QueueExistenceChecker;
import io.lograft.broker.queue.service.ShareGroupService;
import io.lograft.broker.rest.queue.RestQueueEndpoints;
import io.lograft.metadata.control.BrokerSettings;
import io.lograft.metadata.setting.QueueSettingTable;
import io.lograft.model.InternalTopic;
import java.util.List;

/** Creates a broker's runtime for queues, and connects it to the group coordinator, the fronts and the monitoring. */
public final class QueueWiring {
    private final BrokerCore core;
    private final GrpcServiceFactory.Parts parts;
    private final EventLoopGroup loops;
    private final DeadLetterTopicProvisioner deadLetterTopics;
    private final BrokerQueueService queues;
    private final ShareGroupService groups;

    /** Creates the runtime, which must happen before the first replica runs. */
    public QueueWiring(BrokerCore core) {
        this.core = core;
        parts = core.parts();
        int loopCount = ThreadPoolSizing.ofThisProcess(parts.config().network().threadsPerPool())
                .loops();
        loops = core.threads().loops("queue", loopCount, core.member().clocks());
        deadLetterTopics =
                new DeadLetterTopicProvisioner(parts.session()::image, parts.settings(), parts.topicChanges());
        CoordinatorServices coordinators = core.coordinators();
        ProduceAndFetchServices partitions = core.partitions();
        queues = BrokerQueueService.attach(
                new BrokerQueueService.Cluster(
                        parts.config().brokerId(),
                        parts.session()::image,
                        parts.peers(),
                        stateTopic(),
                        QueueExistenceChecker.of(coordinators.groups(), coordinators.offsetsTopic()),
                        deadLetterTopics::topicAdded),
                new BrokerQueueService.Local(
                        partitions.intakes(),
                        partitions.reader(),
                        partitions.offsets(),
                        loops,
                        parts.config().heap().plan().bytes(MemoryBudgetCategory.QUEUES)),
                new QueueSettingsResolver(parts.settings().atStart(), this::mayCopyDeadLetters));
        groups = new ShareGroupService(coordinators.groups(), queues);
    }

    private CoordinatorTopic stateTopic() {
        BrokerSettings settings = parts.settings().atStart();
        return new CoordinatorTopic(
                InternalTopic.QUEUES,
                parts.session()::image,
                parts.session()::submit,
                new CoordinatorTopic.Settings(
                        settings.get(QueueSettingTable.SHARE_STATE_PARTITIONS),
                        settings.get(QueueSettingTable.SHARE_STATE_REPLICATION),
                        settings.get(QueueSettingTable.SHARE_STATE_SEGMENT_BYTES),
                        parts.config().topics()));
    }

    /** Returns true if a queue may copy records of the source for the principal who chose its dead-letter topic. */
    private boolean mayCopyDeadLetters(String chooser, String source, String deadLetterTopic) {
        return core.security().authorizer().mayKeepCopying(CallerIdentity.parse(chooser), source, deadLetterTopic);
    }

    public BrokerQueueService queues() {
        return queues;
    }

    /** Adds the runtime and its fronts to the broker, whose session must not have started. */
    public void connect() {
        parts.session().addListener(queues::imageChanged);
        core.hooks().createShareGroupsWith(ShareGroup::new);
        addFronts();
        addMonitoring();
    }

    private void addFronts() {
        DeadLetterTopicAuthorizer deadLetters = new DeadLetterTopicAuthorizer(deadLetterTopics, queues);
        QueueAccessRules.addTo(core.security().accessRules());
        core.lifecycle().addService(queues.peerService());
        core.lifecycle()
                .addService(new QueueServiceApi(
                        groups,
                        new QueueSettingsView(parts.state(), parts.settings()),
                        parts.clientCommands(),
                        deadLetters,
                        new QueueRedriveHandler(
                                queues,
                                new RedriveRunner(core.threads()
                                        .taskLoop("redrive", core.member().clocks())),
                                () -> parts.session().barrier().thenAccept(index -> {}),
                                new RedriveOffsetCommitter(core.coordinators().groups(), parts.peers())),
                        core.fetchLoops()));
        core.hooks().addKafkaRequests(table -> ShareRequests.addTo(table, groups, deadLetters));
        core.hooks().serveSimpleApiQueuesWith(SimpleApiQueueClient::new);
        core.hooks().addRestRoutes(RestQueueEndpoints.ROUTES);
    }

    private void addMonitoring() {
        core.metrics().register(Metric.MEMORY_USED, MemoryBudgetCategory.QUEUES.label(), queues::usedBytes);
        core.hooks().addHealthSource(new BlockedLoopObserver("requests of queues", loops.all()));
        core.hooks().addBacklogSource(new Backlogs(queues));
    }

    private record Backlogs(BrokerQueueService queues) implements BacklogSource {
        @Override
        public String metrics() {
            return queues.metrics().join();
        }

        @Override
        public List<MetricsHistoryRecorder.QueueBacklog> sample() {
            return queues.samples().join().stream()
                    .map(one -> new MetricsHistoryRecorder.QueueBacklog(
                            one.queue(),
                            one.partition().topic(),
                            QueueReports.lag(one.status()),
                            one.status().getOldestAgeMs(),
                            one.status().getDead()))
                    .toList();
        }
    }
}
