package io.lograft.broker.api.metadata;

import io.grpc.stub.ServerCallStreamObserver;
import io.lograft.broker.service.ClusterState;
import io.lograft.metadata.image.BrokerImage;
import io.lograft.metadata.image.ClusterImage;
import io.lograft.proto.v1.WatchMetadataRequest;
import io.lograft.proto.v1.WatchMetadataResponse;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Streams cluster metadata changes from the broker to one gRPC client. Each message is the difference between the
 * metadata last sent and the current metadata, so a slow client skips intermediate versions and no messages queue up.
 *
 * <p>Owned by: metadata loop.
 */
final class MetadataWatchSender {
    private final ClusterState state;
    private final ServerCallStreamObserver<WatchMetadataResponse> client;
    private final long knownIndex;
    /** The watched topics. Empty means all. */
    private final Set<String> topics;

    private ClusterImage sent;
    private int sentController = -1;

    MetadataWatchSender(
            ClusterState state, WatchMetadataRequest request, ServerCallStreamObserver<WatchMetadataResponse> client) {
        this.state = state;
        this.client = client;
        this.knownIndex = request.getKnownIndex();
        this.topics = new HashSet<>(request.getTopicsList());
    }

    /** Sends the changes, if the client is ready for them. */
    void update() {
        update(new ArrayList<>());
    }

    /** Sends the changes like {@link #update()}. It takes the topics from the shared differences, and adds a missing one. */
    void update(List<TopicDifference> shared) {
        ClusterImage now = state.image();
        if (!client.isReady() || client.isCancelled() || now.index() < knownIndex || now.index() == 0) {
            return;
        }
        int controller = state.controller().map(id -> id.value()).orElse(-1);
        if (sent == null) {
            client.onNext(full(now, controller, difference(ClusterImage.empty(), now, shared)));
        } else if (sent.index() != now.index() || controller != sentController) {
            WatchMetadataResponse.Builder change = change(now, controller, difference(sent, now, shared));
            if (hasChanges(change) || controller != sentController) {
                client.onNext(change.build());
            }
        }
        sent = now;
        sentController = controller;
    }

    /** Makes the next update contain the full metadata. */
    void requireFullUpdate() {
        sent = null;
    }

    private static TopicDifference difference(ClusterImage from, ClusterImage to, List<TopicDifference> shared) {
        for (TopicDifference known : shared) {
            if (known.isBetween(from, to)) {
                return known;
            }
        }
        shared.add(new TopicDifference(from, to, Optional.empty()));
        return shared.getLast();
    }

    private WatchMetadataResponse full(ClusterImage now, int controller, TopicDifference all) {
        WatchMetadataResponse.Builder message = message(now, controller).setFull(true);
        for (BrokerImage broker : now.brokers().values()) {
            message.addBrokers(ClusterMetadataProtoEncoder.broker(broker, state));
        }
        return message.addAllTopics(all.changed(this::isWatched)).build();
    }

    private WatchMetadataResponse.Builder change(ClusterImage now, int controller, TopicDifference difference) {
        WatchMetadataResponse.Builder message = message(now, controller);
        for (BrokerImage broker : now.brokers().values()) {
            boolean isRoleChanged = controller != sentController
                    && (broker.id().value() == controller || broker.id().value() == sentController);
            // A broker announces its rack after it has registered.
            boolean isRackChanged = !now.rack(broker.id()).equals(sent.rack(broker.id()));
            if (isRoleChanged || isRackChanged || !broker.equals(sent.brokers().get(broker.id()))) {
                message.addBrokers(ClusterMetadataProtoEncoder.broker(broker, state));
            }
        }
        return message.addAllTopics(difference.changed(this::isWatched))
                .addAllRemovedTopics(difference.removed(this::isWatched));
    }

    private static WatchMetadataResponse.Builder message(ClusterImage now, int controller) {
        return WatchMetadataResponse.newBuilder()
                .setIndex(now.index())
                .setClusterId(now.clusterId())
                .setControllerId(controller);
    }

    private static boolean hasChanges(WatchMetadataResponse.Builder change) {
        return change.getBrokersCount() + change.getTopicsCount() + change.getRemovedTopicsCount() > 0;
    }

    private boolean isWatched(String topic) {
        return topics.isEmpty() || topics.contains(topic);
    }
}
