package io.lograft.broker.app;

import io.lograft.broker.cluster.MetadataImageListener;
import io.lograft.broker.concurrent.EventLoop;
import io.lograft.metadata.command.MetadataRecord;
import io.lograft.metadata.command.MetadataVersion;
import io.lograft.metadata.image.ClusterImage;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * Keeps the first brokers of a new cluster fenced until it has its metadata version. A topic that is created before that
 * would keep the defaults of an old cluster, such as {@code flush.mode=commit}. Owned by: metadata loop.
 *
 * <p>The version is raised when the last voter registers. The wait is limited, because that voter may have died.
 */
final class FoundingWait implements MetadataImageListener {
    static final long WAIT_MS_MAX = 5_000;

    private final EventLoop loop;
    private final CompletableFuture<Void> ended = new CompletableFuture<>();
    private boolean hasBegun;

    FoundingWait(EventLoop loop) {
        this.loop = loop;
    }

    /** Completes when this broker may be unfenced. */
    CompletableFuture<Void> ended() {
        return ended;
    }

    @Override
    public void imageChanged(ClusterImage before, ClusterImage now, Optional<List<MetadataRecord>> records) {
        if (ended.isDone() || now.clusterId().isEmpty()) {
            return;
        }
        boolean hasServed = now.brokers().values().stream().anyMatch(broker -> broker.lastUnfencedEpoch() >= 0);
        if (hasServed || now.metadataVersion() > MetadataVersion.FIRST) {
            ended.complete(null);
        } else if (!hasBegun) {
            hasBegun = true;
            loop.schedule(WAIT_MS_MAX, () -> ended.complete(null));
        }
    }
}
