package io.lograft.broker.app;

import io.grpc.BindableService;
import io.lograft.broker.access.BrokerAuthorizer;
import io.lograft.broker.api.mirror.MirrorServiceApi;
import io.lograft.broker.app.extension.BrokerHooks;
import io.lograft.broker.app.lifecycle.BrokerLifecycle;
import io.lograft.broker.app.lifecycle.StopStage;
import io.lograft.broker.app.services.CoordinatorServices;
import io.lograft.broker.app.services.GrpcServiceFactory;
import io.lograft.broker.budget.MemoryBudgetCategory;
import io.lograft.broker.concurrent.Clock;
import io.lograft.broker.metrics.BrokerMetrics;
import io.lograft.broker.metrics.Metric;
import io.lograft.broker.mirror.runtime.GrpcMirrorTargetClusterClient;
import io.lograft.broker.mirror.runtime.MirrorContext;
import io.lograft.broker.mirror.runtime.MirrorRuntime;
import io.lograft.broker.mirror.runtime.MirrorTargetLogs;
import io.lograft.broker.mirror.runtime.MirrorTargetMetadataClient;
import io.lograft.broker.service.UserAclQuotaChangeService;
import io.lograft.broker.service.read.FetchBatchSource;
import io.lograft.metadata.control.BrokerSettings;
import io.lograft.metadata.setting.MirrorSettingTable;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.function.Consumer;

/** Creates the runtime and the gRPC service for mirrors, and connects them to the rest of the broker. */
record MirrorWiring(MirrorRuntime runtime, BindableService service) {

    /** To be called before the session starts. */
    static MirrorWiring of(
            GrpcServiceFactory.Parts parts,
            FetchBatchSource readSource,
            CoordinatorServices coordinators,
            BrokerHooks hooks,
            BrokerAuthorizer authorizer,
            Consumer<Throwable> fatal) {
        BrokerSettings settings = parts.settings().atStart();
        MirrorClientConfigReader files =
                new MirrorClientConfigReader(settings.find(MirrorSettingTable.MIRROR_CONFIG_DIR));
        UserAclQuotaChangeService access = new UserAclQuotaChangeService(parts.session()::submit);
        MirrorRuntime runtime = MirrorRuntime.onThreads(
                new MirrorContext(
                        new KafkaMirrorSourceConnector(files, hooks),
                        new MirrorTargetMetadataClient(parts.state(), parts.topicCommands()),
                        new MirrorTargetLogs(parts.registry(), readSource),
                        new GrpcMirrorTargetClusterClient(coordinators.groups(), coordinators.queues(), parts.peers()),
                        new AuditedMirrorAclWriter(authorizer, access),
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
                fatal);
        parts.session().addListener((before, now, records) -> runtime.follow(now));
        return new MirrorWiring(runtime, new MirrorServiceApi(runtime, access));
    }

    void addTo(BrokerLifecycle lifecycle, BrokerMetrics metrics) {
        metrics.register(Metric.MEMORY_USED, MemoryBudgetCategory.MIRRORS.label(), runtime::usedBytes);
        lifecycle.addService(service);
        lifecycle.addMetrics(detail -> runtime.metrics());
        lifecycle.onStop(StopStage.BEFORE_DRAIN, runtime::close);
    }
}
