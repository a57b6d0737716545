package io.lograft.broker.app.mirror.wiring;

import io.lograft.broker.api.mirror.MirrorAccessRules;
import io.lograft.broker.api.mirror.MirrorServiceApi;
import io.lograft.broker.app.extension.BrokerCore;
import io.lograft.broker.app.lifecycle.BrokerLifecycle;
import io.lograft.broker.app.lifecycle.StopStage;
import io.lograft.broker.app.services.CoordinatorServices;
import io.lograft.broker.app.services.GrpcServiceFactory;
import io.lograft.broker.budget.MemoryBudgetCategory;
import io.lograft.broker.concurrent.Clock;
import io.lograft.broker.concurrent.ThreadPerTask;
import io.lograft.broker.metrics.Metric;
import io.lograft.broker.mirror.runtime.GrpcMirrorTargetClusterClient;
import io.lograft.broker.mirror.runtime.MirrorContext;
import io.lograft.broker.mirror.runtime.MirrorRuntime;
import io.lograft.broker.mirror.runtime.MirrorTargetLogs;
import io.lograft.broker.mirror.runtime.MirrorTargetMetadataClient;
import io.lograft.broker.monitoring.mirror.MirrorHealthObserver;
import io.lograft.broker.queue.service.QueueOperations;
import io.lograft.broker.schema.store.SchemaRegistryStore;
import io.lograft.broker.service.UserAclQuotaChangeService;
import io.lograft.metadata.control.BrokerSettings;
import io.lograft.metadata.setting.MirrorSettingTable;
import java.security.SecureRandom;
import java.time.Duration;

/** Creates the runtime and the gRPC service for mirrors, and connects them to the rest of the broker. */
public final class MirrorWiring {
    private final BrokerCore core;
    private final UserAclQuotaChangeService access;
    private final MirrorSchemaCopiers copiers;
    private final MirrorRuntime runtime;

    /** Creates the runtime, whose mirrors copy their sources' queues into {@code queues}, and their schemas into {@code schemas}. */
    public MirrorWiring(BrokerCore core, QueueOperations queues, SchemaRegistryStore schemas) {
        this.core = core;
        GrpcServiceFactory.Parts parts = core.parts();
        CoordinatorServices coordinators = core.coordinators();
        BrokerSettings settings = parts.settings().atStart();
        MirrorClientConfigReader files =
                new MirrorClientConfigReader(settings.find(MirrorSettingTable.MIRROR_CONFIG_DIR));
        access = new UserAclQuotaChangeService(parts.session()::submit);
        copiers = new MirrorSchemaCopiers(files, schemas, new ThreadPerTask("mirror-schemas", core.fatal()));
        runtime = MirrorRuntime.onThreads(
                new MirrorContext(
                        new KafkaMirrorSourceConnector(files, copiers),
                        new MirrorTargetMetadataClient(parts.state(), parts.topicCommands()),
                        new MirrorTargetLogs(parts.registry(), core.hooks()::tieredBatches),
                        new GrpcMirrorTargetClusterClient(coordinators.groups(), queues, parts.peers()),
                        new AuditedMirrorAclWriter(core.security().authorizer(), access),
                        new MirrorContext.Settings(
                                parts.config().topics(),
                                parts.config().remote().newTopicSettings(),
                                Duration.ofMillis(settings.get(MirrorSettingTable.MIRROR_TOPICS_INTERVAL)),
                                Duration.ofMillis(settings.get(MirrorSettingTable.MIRROR_OFFSETS_INTERVAL)),
                                Duration.ofMillis(settings.get(MirrorSettingTable.MIRROR_DELETION_DELAY)),
                                Duration.ofMillis(
                                        parts.config().groups().settings().offsetsRetentionMs()),
                                parts.config().heap().plan().bytes(MemoryBudgetCategory.MIRRORS),
                                settings),
                        Clock.SYSTEM,
                        new SecureRandom()::nextLong),
                core.fatal());
    }

    /** Adds the runtime and its service to the broker, whose session must not have started. */
    public void connect() {
        core.parts().session().addListener((before, now, records) -> copiers.forgetEnded(now));
        core.parts().session().addListener((before, now, records) -> runtime.follow(now));
        MirrorAccessRules.addTo(core.security().accessRules());
        core.hooks()
                .addHealthSource(new MirrorHealthObserver(
                        runtime::runningCopies, runtime::overdueSyncsMs, runtime::uncopiedTopics));
        core.metrics().register(Metric.MEMORY_USED, MemoryBudgetCategory.MIRRORS.label(), runtime::usedBytes);
        BrokerLifecycle lifecycle = core.lifecycle();
        lifecycle.addService(new MirrorServiceApi(runtime, access));
        lifecycle.addMetrics(detail -> runtime.metrics());
        lifecycle.onStop(StopStage.BEFORE_DRAIN, runtime::close);
    }
}
