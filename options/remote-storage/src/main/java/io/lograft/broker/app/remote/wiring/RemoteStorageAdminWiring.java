package io.lograft.broker.app.remote.wiring;

import io.lograft.broker.api.remote.RemoteStorageServiceApi;
import io.lograft.broker.api.remote.RemoteStorageStatusCollector;
import io.lograft.broker.app.lifecycle.BrokerLifecycle;
import io.lograft.broker.app.lifecycle.StopStage;
import io.lograft.broker.app.member.BrokerReplicationStack;
import io.lograft.broker.concurrent.Clock;
import io.lograft.broker.concurrent.ThreadSource;
import io.lograft.broker.remote.backup.ClusterBackupRuntime;
import io.lograft.broker.remote.inspect.BucketVerifier;
import io.lograft.broker.remote.inspect.BucketVerifierMetadataView;
import io.lograft.broker.remote.inspect.ObjectStoreProbe;
import io.lograft.broker.remote.inspect.RemoteStorageStatusReporter;
import io.lograft.broker.service.ClusterState;
import io.lograft.broker.service.LocalReplicaDescriber;
import io.lograft.metadata.control.BrokerSettings;
import io.lograft.metadata.setting.RemoteStorageSettingTable;
import java.util.function.Consumer;

/**
 * Creates the gRPC service with which operators describe, probe and verify remote storage. The service has its own
 * threads, so it delays no upload or read.
 */
record RemoteStorageAdminWiring(
        RemoteStorageWiring remote, BrokerSettings settings, BrokerReplicationStack member, ThreadSource threads) {
    private static final int PROBE_THREADS = 4;
    private static final int VERIFICATION_THREADS = 16;

    /** Creates the service, adds it to the broker, and returns it. */
    RemoteStorageServiceApi addTo(
            BrokerLifecycle lifecycle,
            ClusterState state,
            LocalReplicaDescriber replicas,
            ClusterBackupRuntime backups,
            Consumer<Throwable> fatal) {
        String url = settings.find(RemoteStorageSettingTable.REMOTE_URL).orElse("");
        Clock clock = member.clocks();
        RemoteStorageStatusReporter status = new RemoteStorageStatusReporter(
                state.self(),
                url,
                remote.store(),
                remote.logs(),
                backups,
                replicas,
                settings.get(RemoteStorageSettingTable.REMOTE_DELETE_DELAY).toMillis());
        RemoteStorageServiceApi service = new RemoteStorageServiceApi(
                new RemoteStorageStatusCollector(
                        state, status, member.peers(), threads.workers("storage-status", 1), clock::wallMs),
                new ObjectStoreProbe(
                        state.self(), url, remote.unguardedCallsOn(threads.workers("probe", PROBE_THREADS)), clock),
                new BucketVerifier(
                        remote.unguardedCallsOn(threads.workers("verify", VERIFICATION_THREADS)),
                        new BucketVerifierMetadataView(state::image, member.session()::barrier),
                        clock::nowMs),
                fatal);
        lifecycle.addService(service);
        lifecycle.onStop(StopStage.RESOURCES, service::close);
        return service;
    }
}
