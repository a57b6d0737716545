package io.lograft.broker.api.metadata;

import io.grpc.stub.ServerCallStreamObserver;
import io.lograft.access.AccessEntry;
import io.lograft.access.Quota;
import io.lograft.access.StoredPassword;
import io.lograft.broker.budget.MemoryPlan;
import io.lograft.broker.concurrent.EventLoop;
import io.lograft.broker.service.ClusterState;
import io.lograft.broker.transport.GrpcCallerContext;
import io.lograft.broker.transport.GrpcUnaryResponder;
import io.lograft.metadata.command.MetadataRecord;
import io.lograft.metadata.image.ClusterImage;
import io.lograft.model.ErrorCode;
import io.lograft.proto.v1.WatchMetadataRequest;
import io.lograft.proto.v1.WatchMetadataResponse;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Holds all clients' metadata subscriptions, and pushes changes to them. {@link #imageChanged} is called on the metadata
 * loop. Subscriptions may be added from any thread.
 */
public final class MetadataWatchRegistry {
    private static final long WATCHES_MAX = MemoryPlan.ofThisProcess().watchesMax();

    private final ClusterState state;
    private final EventLoop loop;
    // Owned by the loop.
    private final Set<MetadataWatchSender> watches = new LinkedHashSet<>();

    /** Creates an empty set of subscriptions. The loop must be the one on which the image changes. */
    public MetadataWatchRegistry(ClusterState state, EventLoop loop) {
        this.state = state;
        this.loop = loop;
    }

    /** Updates all clients. A changed ACL or role may show or hide any topic. Call on the metadata loop. */
    public void imageChanged(ClusterImage before, ClusterImage now, Optional<List<MetadataRecord>> records) {
        if (watches.isEmpty()) {
            return;
        }
        if (!before.sharesAccessWith(now)
                && records.map(all -> all.stream().anyMatch(MetadataWatchRegistry::affectsAuthorization))
                        .orElse(true)) {
            watches.forEach(MetadataWatchSender::requireFullUpdate);
        }
        List<TopicDifference> shared = new ArrayList<>(List.of(new TopicDifference(before, now, records)));
        for (MetadataWatchSender watch : watches) {
            // Many clients must not delay the heartbeats.
            loop.checkIn();
            watch.update(shared);
        }
    }

    void add(WatchMetadataRequest request, ServerCallStreamObserver<WatchMetadataResponse> client) {
        MetadataWatchSender watch = new MetadataWatchSender(state, request, client);
        client.setOnReadyHandler(() -> loop.execute(watch::update));
        client.setOnCancelHandler(() -> loop.execute(() -> watches.remove(watch)));
        // A renewed credential may show or hide any topic.
        GrpcCallerContext.renewable()
                .ifPresent(caller -> caller.onRightsChanged(() -> loop.execute(() -> {
                    if (watches.contains(watch)) {
                        watch.requireFullUpdate();
                        watch.update();
                    }
                })));
        boolean isTaken = loop.tryExecute(() -> {
            if (watches.size() >= WATCHES_MAX) {
                GrpcUnaryResponder.refuse(client, ErrorCode.BUSY, WATCHES_MAX + " clients watch the metadata");
                return;
            }
            if (!client.isCancelled()) {
                watches.add(watch);
                watch.update();
            }
        });
        if (!isTaken) {
            GrpcUnaryResponder.refuse(client, ErrorCode.BUSY, "the metadata loop is overloaded");
        }
    }

    private static boolean affectsAuthorization(MetadataRecord record) {
        return switch (record) {
            case MetadataRecord.AccessRecord(AccessEntry entry) -> affectsAuthorization(entry);
            case MetadataRecord.RemoveAccessRecord(AccessEntry entry) -> affectsAuthorization(entry);
            default -> false;
        };
    }

    private static boolean affectsAuthorization(AccessEntry entry) {
        return !(entry instanceof StoredPassword || entry instanceof Quota);
    }
}
