package io.lograft.broker.app;

import io.grpc.BindableService;
import io.lograft.broker.access.Gatekeeper;
import io.lograft.broker.api.mirror.MirrorServiceApi;
import io.lograft.broker.app.config.MirrorConfig;
import io.lograft.broker.app.services.CoordinatorServices;
import io.lograft.broker.app.services.NodeServices;
import io.lograft.broker.budget.MemoryUse;
import io.lograft.broker.concurrent.Clock;
import io.lograft.broker.concurrent.ThreadPerTask;
import io.lograft.broker.mirror.runtime.GrpcMirrorPeers;
import io.lograft.broker.mirror.runtime.MirrorContext;
import io.lograft.broker.mirror.runtime.MirrorMetadataClient;
import io.lograft.broker.mirror.runtime.MirrorRuntime;
import io.lograft.broker.mirror.runtime.MirrorTargetLogs;
import io.lograft.broker.schema.store.SchemaStore;
import io.lograft.broker.service.AccessChanges;
import io.lograft.broker.service.read.ReadSource;
import java.security.SecureRandom;
import java.util.function.Consumer;

/** Creates the runtime and the gRPC service for mirrors, and connects them to the rest of the broker. */
record NodeMirrors(MirrorRuntime runtime, BindableService service) {
    private static final long FETCH_BYTES_MIN = 16L << 20;

    /** To be called before the session starts. */
    static NodeMirrors of(
            NodeServices.Parts parts,
            ReadSource readSource,
            CoordinatorServices coordinators,
            SchemaStore schemas,
            Gatekeeper gatekeeper,
            Consumer<Throwable> fatal) {
        MirrorConfig config = parts.config().mirrors();
        MirrorFiles files = new MirrorFiles(config.directory());
        MirrorRegistries registries = new MirrorRegistries(files, schemas, new ThreadPerTask("mirror-schemas", fatal));
        AccessChanges access = new AccessChanges(parts.session()::submit);
        MirrorRuntime runtime = MirrorRuntime.onThreads(
                new MirrorContext(
                        new KafkaSourceConnector(files, registries),
                        new MirrorMetadataClient(parts.state(), parts.topicCommands()),
                        new MirrorTargetLogs(parts.registry(), readSource),
                        new GrpcMirrorPeers(coordinators.groups(), coordinators.queues(), parts.peers()),
                        new AuditedMirrorAccess(gatekeeper, access),
                        new MirrorContext.Settings(
                                parts.config().topics(),
                                parts.config().remote().newTopicSettings(),
                                config.topicsInterval(),
                                config.offsetsInterval(),
                                FETCH_BYTES_MIN + MemoryUse.MIRRORS.bytesOfThisProcess()),
                        Clock.SYSTEM,
                        new SecureRandom()::nextLong),
                fatal);
        parts.session().addListener((before, now, records) -> registries.forgetEnded(now));
        parts.session().addListener((before, now, records) -> runtime.follow(now));
        return new NodeMirrors(runtime, new MirrorServiceApi(runtime, access));
    }
}
