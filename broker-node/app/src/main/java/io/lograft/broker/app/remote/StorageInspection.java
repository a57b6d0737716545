package io.lograft.broker.app.remote;

import io.lograft.broker.api.remote.RemoteStorageServiceApi;
import io.lograft.broker.api.remote.StorageDescriptions;
import io.lograft.broker.app.config.RemoteConfig;
import io.lograft.broker.app.member.ClusterMember;
import io.lograft.broker.concurrent.Clock;
import io.lograft.broker.concurrent.ThreadSource;
import io.lograft.broker.remote.backup.Backups;
import io.lograft.broker.remote.inspect.BucketVerifier;
import io.lograft.broker.remote.inspect.StorageFacts;
import io.lograft.broker.remote.inspect.StoreProbe;
import io.lograft.broker.remote.inspect.VerifiedMetadata;
import io.lograft.broker.service.ClusterState;
import io.lograft.broker.service.LocalReplicas;
import java.util.function.Consumer;

/**
 * Creates the gRPC service with which operators describe, probe and verify remote storage. The service has its own
 * threads, so it delays no upload or read.
 */
public record StorageInspection(RemoteStorage remote, RemoteConfig config, ClusterMember member, ThreadSource threads) {
    private static final int PROBE_THREADS = 4;
    private static final int VERIFICATION_THREADS = 16;

    public RemoteStorageServiceApi service(
            ClusterState state, LocalReplicas replicas, Backups backups, Consumer<Throwable> fatal) {
        String url = config.url().orElse("");
        Clock clock = member.clocks();
        StorageFacts facts = new StorageFacts(
                state.self(),
                url,
                remote.store(),
                remote.logs(),
                backups,
                replicas,
                config.deleteDelay().toMillis());
        return new RemoteStorageServiceApi(
                new StorageDescriptions(
                        state, facts, member.peers(), threads.workers("storage-status", 1), clock::wallMs),
                new StoreProbe(
                        state.self(), url, remote.unguardedCallsOn(threads.workers("probe", PROBE_THREADS)), clock),
                new BucketVerifier(
                        remote.unguardedCallsOn(threads.workers("verify", VERIFICATION_THREADS)),
                        new VerifiedMetadata(state::image, member.session()::barrier),
                        clock::nowMs),
                fatal);
    }
}
