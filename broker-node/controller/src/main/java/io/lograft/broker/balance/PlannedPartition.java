package io.lograft.broker.balance;

import io.lograft.metadata.command.MoveReason;
import io.lograft.metadata.command.PlannedMove;
import io.lograft.metadata.command.ReplicaAssignment;
import io.lograft.metadata.image.PartitionImage;
import io.lograft.metadata.image.TopicImage;
import io.lograft.model.BrokerId;
import io.lograft.model.PartitionId;
import io.lograft.model.TopicPartition;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * One partition in {@link PlannedClusterLayout}, the replica balancer's model of the cluster after all planned moves.
 * Changing the partition's target replicas also updates the expected load of the affected brokers and disks.
 */
final class PlannedPartition {
    private final PartitionId id;
    private final TopicImage topic;
    private final PartitionImage image;
    private final List<Replica> replicas = new ArrayList<>();
    private final List<PlannedBroker> target = new ArrayList<>();
    private final long sizeBytes;
    private final BrokerLoad asReplica;
    private final BrokerLoad asLeadership;
    private MoveReason reason = MoveReason.OPERATOR;
    private long throttleBytesPerSecond;
    private boolean isChanged;
    private boolean isCancelled;

    /**
     * A replica that exists, or that this plan adds.
     *
     * @param bytes that it had at its broker's last report
     */
    record Replica(PlannedBroker broker, PlannedDiskUsage disk, long bytes, boolean isInSync, Origin origin) {
        /** Returns true if this replica is new and still being copied. */
        boolean isArriving() {
            return origin != Origin.FORMER && !isInSync;
        }
    }

    /** How a replica came to belong to the partition. */
    enum Origin {
        /** The replica existed before the running move. */
        FORMER,
        /** The running move has added the replica. */
        ADDED,
        /** This plan adds it. */
        PLANNED
    }

    PlannedPartition(
            TopicImage topic, PartitionImage image, Map<BrokerId, PlannedBroker> brokers, BalancerObservations memory) {
        this.id = new PartitionId(topic.id(), image.partition());
        this.topic = topic;
        this.image = image;
        long largest = 0;
        for (ReplicaAssignment assignment : image.replicas()) {
            PlannedBroker broker = brokers.get(assignment.broker());
            Origin origin = replicas.size() < image.formerReplicaCount() ? Origin.FORMER : Origin.ADDED;
            long bytes = broker.reportedBytes(id);
            replicas.add(new Replica(
                    broker,
                    broker.disk(assignment.directory()),
                    bytes,
                    image.isr().contains(assignment.broker()),
                    origin));
            largest = Math.max(largest, bytes);
            broker.hold();
            target.add(broker);
        }
        image.reassignment().ifPresent(move -> {
            target.clear();
            move.target().forEach(broker -> target.add(brokers.get(broker)));
            reason = move.reason();
            throttleBytesPerSecond = move.throttleBytesPerSecond();
        });
        BrokerLoadReport.Rates rates = memory.averageRates(id);
        sizeBytes = largest;
        asReplica = new BrokerLoad((double) sizeBytes, rates.written(), 1);
        asLeadership = new BrokerLoad(0, rates.written() + rates.read(), 1);
        replicas.forEach(replica -> replica.disk().expect(lackingBytes(replica)));
        book(1);
    }

    private void book(int times) {
        for (PlannedBroker broker : target) {
            Replica replica = replica(broker).orElseThrow();
            broker.addReplicaLoad(asReplica, times);
            replica.disk().keep(times * sizeBytes);
            if (replica.isArriving()) {
                broker.receive(lackingBytes(replica), times);
            }
        }
        target.getFirst().addLeaderLoad(asLeadership, times);
    }

    PartitionId id() {
        return id;
    }

    TopicPartition name() {
        return new TopicPartition(topic.name(), id.partition());
    }

    TopicImage topic() {
        return topic;
    }

    PartitionImage image() {
        return image;
    }

    long sizeBytes() {
        return sizeBytes;
    }

    BrokerLoad asReplica() {
        return asReplica;
    }

    BrokerLoad asLeadership() {
        return asLeadership;
    }

    List<Replica> replicas() {
        return replicas;
    }

    Optional<Replica> replica(PlannedBroker broker) {
        for (Replica replica : replicas) {
            if (replica.broker().equals(broker)) {
                return Optional.of(replica);
            }
        }
        return Optional.empty();
    }

    /** The brokers that it has in the end, the preferred leader first. */
    List<PlannedBroker> target() {
        return target;
    }

    long lackingBytes(Replica replica) {
        return sizeBytes - replica.bytes();
    }

    /** Returns the reason of the running move, or of the one that this plan starts. */
    MoveReason reason() {
        return reason;
    }

    long throttleBytesPerSecond() {
        return throttleBytesPerSecond;
    }

    boolean isMoving() {
        return image.reassignment().isPresent();
    }

    boolean isChanged() {
        return isChanged;
    }

    boolean isCancelled() {
        return isCancelled;
    }

    /** Returns true if it has a leader, all replicas are in sync, and no move is running. */
    boolean isFullyInSync() {
        return image.hasLeader()
                && !isMoving()
                && image.isr().size() == image.replicas().size();
    }

    /** Replaces one broker of the target with another. The disk is used only if that broker has no replica yet. */
    void replace(PlannedBroker from, PlannedBroker to, PlannedDiskUsage disk, MoveReason why) {
        book(-1);
        replica(from).filter(replica -> replica.origin() == Origin.PLANNED).ifPresent(dropped -> {
            replicas.remove(dropped);
            dropped.disk().expect(-sizeBytes);
            from.planReplica(-1);
        });
        if (replica(to).isEmpty()) {
            replicas.add(new Replica(to, disk, 0, false, Origin.PLANNED));
            disk.expect(sizeBytes);
            to.planReplica(1);
        }
        target.set(target.indexOf(from), to);
        changed(why);
    }

    /** Makes another replica the preferred one, which copies nothing. */
    void prefer(PlannedBroker leader, MoveReason why) {
        book(-1);
        Collections.swap(target, 0, target.indexOf(leader));
        changed(why);
    }

    /** Cancels the running move, and restores the previous replicas as the target. */
    void cancel() {
        book(-1);
        target.clear();
        replicas.stream()
                .filter(replica -> replica.origin() == Origin.FORMER)
                .forEach(replica -> target.add(replica.broker()));
        isCancelled = true;
        changed(reason);
    }

    void throttle(long bytesPerSecond) {
        throttleBytesPerSecond = bytesPerSecond;
        isChanged = true;
    }

    private void changed(MoveReason why) {
        book(1);
        reason = why;
        isChanged = true;
    }

    /** Returns the move to submit, or empty if the plan leaves the partition unchanged. */
    Optional<PlannedMove> move() {
        if (!isChanged
                || (!isMoving()
                        && target.stream().map(PlannedBroker::id).toList().equals(image.replicaIds()))) {
            return Optional.empty();
        }
        List<ReplicaAssignment> assignments = target.stream()
                .map(broker -> new ReplicaAssignment(
                        broker.id(), replica(broker).orElseThrow().disk().id()))
                .toList();
        return Optional.of(new PlannedMove(
                id, image.partitionEpoch(), isCancelled ? List.of() : assignments, reason, throttleBytesPerSecond));
    }
}
