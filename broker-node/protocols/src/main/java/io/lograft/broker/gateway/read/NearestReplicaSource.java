package io.lograft.broker.gateway.read;

import io.grpc.Channel;
import io.lograft.broker.metrics.BrokerMetrics;
import io.lograft.broker.service.ClusterState;
import io.lograft.broker.service.read.PartitionFetchCursorFactory;
import io.lograft.broker.transport.PeerCalls;
import io.lograft.client.LograftException;
import io.lograft.metadata.image.BrokerImage;
import io.lograft.metadata.image.ClusterImage;
import io.lograft.metadata.image.PartitionImage;
import io.lograft.metadata.image.TopicImage;
import io.lograft.model.BrokerId;
import io.lograft.model.ErrorCode;
import io.lograft.model.PartitionId;
import io.lograft.model.TopicId;
import java.util.Comparator;
import java.util.Optional;
import java.util.function.LongSupplier;

/**
 * Fetches from the replica that a consumer in this broker's rack would read: an in-sync follower in that rack if the
 * leader is in another, and otherwise the leader. Thread-safe.
 */
public final class NearestReplicaSource implements BatchSource {
    private final ClusterState state;
    private final LocalReplicaReader local;
    private final PeerCalls peers;

    public NearestReplicaSource(
            ClusterState state, PartitionFetchCursorFactory cursors, BrokerMetrics metrics, PeerCalls peers) {
        this.state = state;
        this.local = new LocalReplicaReader(cursors, metrics);
        this.peers = peers;
    }

    @Override
    public Optional<TopicId> topicId(String name) {
        return state.image().topic(name).map(TopicImage::id);
    }

    /**
     * Also returns empty as soon as the partition has a new leader, or the follower that is read is no longer live and in
     * sync, because that replica may never answer.
     */
    @Override
    public Optional<Chunk> fetch(Request request, LongSupplier timeLeftMs) throws InterruptedException {
        ClusterImage image = state.image();
        PartitionId id = request.partition();
        PartitionImage partition = image.partition(id)
                .filter(PartitionImage::hasLeader)
                .orElseThrow(() ->
                        new LograftException(ErrorCode.LEADER_NOT_AVAILABLE, image.nameOf(id) + " has no leader now"));
        LongSupplier whileLedMs = () -> state.image()
                        .partition(id)
                        .filter(now -> now.leaderEpoch() == partition.leaderEpoch())
                        .isPresent()
                ? timeLeftMs.getAsLong()
                : 0;
        BrokerId leader = new BrokerId(partition.leader());
        String rack = image.rack(state.self());
        Optional<BrokerId> follower = rack.isEmpty() || rack.equals(image.rack(leader))
                ? Optional.empty()
                : followerIn(rack, image, id, partition);
        if (follower.isEmpty()) {
            return fetchFrom(leader, request, "", whileLedMs);
        }
        LongSupplier whileInSyncMs =
                () -> isLiveAndInSync(follower.get(), state.image(), id) ? whileLedMs.getAsLong() : 0;
        try {
            return fetchFrom(follower.get(), request, rack, whileInSyncMs);
        } catch (LograftException refused) {
            // Only the leader can tell that an offset does not exist, or cannot be read.
            return fetchFrom(leader, request, "", whileLedMs);
        }
    }

    /** Prefers this broker. */
    private Optional<BrokerId> followerIn(String rack, ClusterImage image, PartitionId id, PartitionImage partition) {
        return partition.isr().stream()
                .filter(broker -> rack.equals(image.rack(broker)) && isLiveAndInSync(broker, image, id))
                .min(Comparator.comparing(broker -> !broker.equals(state.self())));
    }

    private static boolean isLiveAndInSync(BrokerId broker, ClusterImage image, PartitionId id) {
        return image.broker(broker).filter(BrokerImage::isLive).isPresent()
                && image.partition(id)
                        .filter(partition -> partition.isr().contains(broker))
                        .isPresent();
    }

    private Optional<Chunk> fetchFrom(BrokerId broker, Request request, String rack, LongSupplier timeLeftMs)
            throws InterruptedException {
        if (broker.equals(state.self())) {
            return local.fetch(request, rack, timeLeftMs);
        }
        Channel channel = peers.channelTo(broker)
                .orElseThrow(
                        () -> new LograftException(ErrorCode.UNAVAILABLE, "broker " + broker + " is not known here"));
        return RemoteReplicaReader.fetch(channel, request, rack, timeLeftMs);
    }
}
