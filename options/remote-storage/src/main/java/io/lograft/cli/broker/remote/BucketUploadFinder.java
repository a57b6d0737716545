package io.lograft.cli.broker.remote;

import io.lograft.broker.app.config.BrokerConfig;
import io.lograft.broker.app.remote.wiring.ObjectStoreFactory;
import io.lograft.broker.remote.restore.ManifestPointerRecovery;
import io.lograft.broker.remote.restore.RestoreBucketLister;
import io.lograft.broker.remote.store.ObjectStore;
import io.lograft.broker.remote.store.ThreadedAsyncObjectStore;
import io.lograft.cli.broker.LaterUploadFinder;
import io.lograft.cli.broker.MetadataQuorumRestorer;
import io.lograft.metadata.image.ClusterImage;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;

/** Reads a stopped broker's remote store for {@code metadata restore} and {@code metadata recover}. */
public final class BucketUploadFinder implements LaterUploadFinder {
    @Override
    public Found find(BrokerConfig config, ClusterImage saved) {
        try (ObjectStore store = ObjectStoreFactory.open(config.brokerId(), config.remote());
                ExecutorService threads = Executors.newFixedThreadPool(RestoreBucketLister.THREAD_COUNT)) {
            var calls = new ThreadedAsyncObjectStore(store, threads, new ThreadedAsyncObjectStore.Counts());
            RestoreBucketLister bucket = RestoreBucketLister.retrying(
                    calls,
                    pauseMs -> new CompletableFuture<Void>().completeOnTimeout(null, pauseMs, TimeUnit.MILLISECONDS));
            ManifestPointerRecovery recovery = ManifestPointerRecovery.of(saved, bucket);
            return new Found(
                    recovery.image(), new MetadataQuorumRestorer.LaterUploads(recovery.movedCount(), recovery.notes()));
        }
    }
}
