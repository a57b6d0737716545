package io.lograft.broker.cluster;

import io.lograft.broker.log.config.LogConfig;
import io.lograft.broker.log.config.MirrorHoldConfig;
import io.lograft.broker.replica.CommitModes;
import io.lograft.broker.replica.ElectionState;
import io.lograft.broker.replica.PartitionLeaderAndIsr;
import io.lograft.broker.replica.PartitionLeaderAndIsr.Member;
import io.lograft.broker.replica.runtime.DesiredReplicaState;
import io.lograft.broker.replica.runtime.RemoteLogConfigAndRange;
import io.lograft.metadata.command.MetadataRecord.RemoteLogRecord;
import io.lograft.metadata.command.MoveReason;
import io.lograft.metadata.command.ReplicaAssignment;
import io.lograft.metadata.control.SickReplicaPolicy;
import io.lograft.metadata.image.BrokerImage;
import io.lograft.metadata.image.ClusterImage;
import io.lograft.metadata.image.PartitionImage;
import io.lograft.metadata.image.TopicImage;
import io.lograft.model.BrokerId;
import io.lograft.model.DeletionHold;
import io.lograft.model.FlushMode;
import io.lograft.model.PartitionId;
import io.lograft.model.TopicPartition;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Derives from the cluster metadata how this broker's replica of a partition should run: its leader and ISR, its log
 * and remote storage settings, and the rules for produced batches. Does no I/O.
 */
final class DesiredReplicaStateFactory {
    private DesiredReplicaStateFactory() {}

    /** Builds the specification of this broker's replica of a partition. */
    static DesiredReplicaState spec(
            ClusterImage image,
            TopicImage topic,
            TopicReplicaSettings settings,
            PartitionImage partition,
            BrokerId self,
            ReplicaDefaults defaults) {
        List<Member> members = partition.replicas().stream()
                .map(replica -> member(image, partition, replica, topic.effectiveMinIsr(partition)))
                .toList();
        PartitionLeaderAndIsr configuration = new PartitionLeaderAndIsr(
                self,
                defaults.brokerEpoch(),
                partition.hasLeader() ? Optional.of(new BrokerId(partition.leader())) : Optional.empty(),
                partition.leaderEpoch(),
                partition.partitionEpoch(),
                members,
                topic.effectiveMinIsr(partition),
                flushModeOfLog(topic, partition),
                partition.lastUncleanEpoch(),
                topic.growth().renamedEpochOf(partition.partition()),
                new CommitModes(
                        partition.commitMode(),
                        wantedCommitMode(topic, partition),
                        partition
                                .reassignment()
                                .map(move -> Set.copyOf(move.target()))
                                .orElse(Set.of())),
                new ElectionState(partition.epochGap(), absent(image, partition), Set.copyOf(partition.missingLogs())));
        PartitionId id = new PartitionId(topic.id(), partition.partition());
        LogConfig log = withMirrorHold(settings.log(), image, id, defaults);
        RemoteLogRecord uploaded = image.remote().log(id);
        if (log.cleanup().compacts() && uploaded.extent().isTier()) {
            log = log.withCleanup(log.cleanup().heldBy(DeletionHold.Reason.TIER));
        }
        return new DesiredReplicaState(
                id,
                new TopicPartition(topic.name(), partition.partition()),
                log,
                settings.produce(),
                configuration,
                joining(partition),
                topic.internal(),
                RemoteLogConfigAndRange.of(settings.tier().under(log.cleanup()), uploaded, settings.restoreHold()),
                topic.growth().gapsOf(partition.partition()));
    }

    private static Set<BrokerId> absent(ClusterImage image, PartitionImage partition) {
        return partition.replicas().stream()
                .filter(replica -> image.broker(replica.broker())
                        .filter(broker -> broker.isLive() && broker.hasDirectory(replica.directory()))
                        .isEmpty())
                .map(ReplicaAssignment::broker)
                .collect(Collectors.toUnmodifiableSet());
    }

    /** Page caches may count only once the controller no longer relies on the fsyncs of the commit mode QUORUM. */
    private static FlushMode flushModeOfLog(TopicImage topic, PartitionImage partition) {
        return topic.flushMode() == FlushMode.OS && partition.commitMode() != FlushMode.QUORUM
                ? FlushMode.OS
                : FlushMode.COMMIT;
    }

    /** A commit may do without one fsync if at least two remain, and the minimum. A reassignment needs them all. */
    private static FlushMode wantedCommitMode(TopicImage topic, PartitionImage partition) {
        int others = partition.replicas().size() - 1;
        boolean isPossible = switch (topic.flushMode()) {
            case COMMIT -> true;
            case OS -> others > 0;
            case QUORUM ->
                others >= Math.max(2, topic.effectiveMinIsr(partition))
                        && partition.reassignment().isEmpty();
        };
        return isPossible ? topic.flushMode() : FlushMode.COMMIT;
    }

    private static LogConfig withMirrorHold(
            LogConfig log, ClusterImage image, PartitionId partition, ReplicaDefaults defaults) {
        return image.mirrors()
                .link(partition.topic())
                .map(link -> new MirrorHoldConfig(
                        link.hold(partition.partition()).neededFromOffset(),
                        defaults.log().cleanup().hold().delayMs()))
                .map(hold -> log.withCleanup(log.cleanup().with(hold)))
                .orElse(log);
    }

    /**
     * Returns the added replicas that are not yet in the ISR, unless they copy at the brokers' rate. That is the rate of
     * the controller's moves without a throttle.
     */
    static DesiredReplicaState.Joining joining(PartitionImage partition) {
        return partition
                .reassignment()
                .filter(change -> change.throttleBytesPerSecond() > 0 || change.reason() == MoveReason.OPERATOR)
                .map(change -> new DesiredReplicaState.Joining(
                        change.added().stream()
                                .filter(broker -> !partition.isr().contains(broker))
                                .collect(Collectors.toSet()),
                        change.throttleBytesPerSecond()))
                .orElse(DesiredReplicaState.Joining.NONE);
    }

    private static Member member(ClusterImage image, PartitionImage partition, ReplicaAssignment replica, int minimum) {
        BrokerId id = replica.broker();
        Optional<BrokerImage> broker = image.broker(id);
        return new Member(
                id,
                broker.map(BrokerImage::epoch).orElse(-1L),
                partition.isr().contains(id),
                partition.eligible().contains(id),
                broker.map(own -> own.isAvailable(replica.directory())).orElse(false)
                        && new SickReplicaPolicy(image, partition).mayBeInSync(id, minimum),
                partition.isDoubtful(id));
    }
}
