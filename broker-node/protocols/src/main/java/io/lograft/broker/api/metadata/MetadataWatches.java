package io.lograft.broker.api.metadata;

import io.grpc.stub.ServerCallStreamObserver;
import io.lograft.access.AccessEntry;
import io.lograft.access.Quota;
import io.lograft.access.StoredPassword;
import io.lograft.broker.budget.Budgets;
import io.lograft.broker.concurrent.EventLoop;
import io.lograft.broker.service.ClusterState;
import io.lograft.broker.transport.Responder;
import io.lograft.metadata.command.MetadataRecord;
import io.lograft.metadata.image.ClusterImage;
import io.lograft.model.ErrorCode;
import io.lograft.proto.v1.WatchMetadataRequest;
import io.lograft.proto.v1.WatchMetadataResponse;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** All clients that are told of changes. {@link #changed} is called on the metadata loop, the rest by any thread. */
public final class MetadataWatches {
    private static final long WATCHES_MAX =
            Budgets.watchesOfHeap(Runtime.getRuntime().maxMemory());

    private final ClusterState state;
    private final EventLoop loop;
    // Owned by the loop.
    private final Set<MetadataWatch> watches = new LinkedHashSet<>();

    /** Serves from this state; the loop is the one on which the image changes. */
    public MetadataWatches(ClusterState state, EventLoop loop) {
        this.state = state;
        this.loop = loop;
    }

    /** The image or the controller is another. Metadata loop. */
    public void changed() {
        watches.forEach(MetadataWatch::update);
    }

    void add(WatchMetadataRequest request, ServerCallStreamObserver<WatchMetadataResponse> client) {
        MetadataWatch watch = new MetadataWatch(state, request, client);
        client.setOnReadyHandler(() -> loop.execute(watch::update));
        client.setOnCancelHandler(() -> loop.execute(() -> watches.remove(watch)));
        boolean isTaken = loop.tryExecute(() -> {
            if (watches.size() >= WATCHES_MAX) {
                Responder.refuse(client, ErrorCode.BUSY, WATCHES_MAX + " clients watch the metadata");
                return;
            }
            if (!client.isCancelled()) {
                watches.add(watch);
                watch.update();
            }
        });
        if (!isTaken) {
            Responder.refuse(client, ErrorCode.BUSY, "the metadata loop is overloaded");
        }
    }

    /** A rule or a role may show or hide any topic. On the loop, before {@link #changed}. */
    public void followRights(ClusterImage before, ClusterImage now, Optional<List<MetadataRecord>> records) {
        if (!before.sharesAccessWith(now)
                && records.map(all -> all.stream().anyMatch(MetadataWatches::isRight))
                        .orElse(true)) {
            watches.forEach(MetadataWatch::startOver);
        }
    }

    private static boolean isRight(MetadataRecord record) {
        return switch (record) {
            case MetadataRecord.AccessRecord(AccessEntry entry) -> isRight(entry);
            case MetadataRecord.RemoveAccessRecord(AccessEntry entry) -> isRight(entry);
            default -> false;
        };
    }

    private static boolean isRight(AccessEntry entry) {
        return !(entry instanceof StoredPassword || entry instanceof Quota);
    }
}
