package io.lograft.broker.monitoring;

import io.lograft.broker.concurrent.Clock;
import io.lograft.broker.host.RepairService;
import io.lograft.broker.replica.runtime.LocalReplicaRegistry;
import io.lograft.broker.replica.runtime.ReplicaFileMaintenance;
import io.lograft.broker.replica.runtime.ReplicaReadBounds;
import io.lograft.broker.replica.runtime.ReplicaRuntime;
import io.lograft.broker.usage.UnservedRequestTracker.Unserved;
import io.lograft.metadata.image.ClusterImage;
import io.lograft.metadata.image.PartitionImage;
import io.lograft.metadata.image.TopicImage;
import io.lograft.model.BrokerId;
import io.lograft.model.DeletionHold;
import io.lograft.model.PartitionId;
import io.lograft.model.Problem;
import io.lograft.model.TopicPartition;
import io.lograft.proto.v1.DamagedReplica;
import io.lograft.proto.v1.DescribeHealthResponse;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Makes this broker's part of the cluster's health snapshot: what fails, waits or falls behind here, and for how long. It
 * judges nothing, and waits for no other thread, because a blocked thread is among the things that it must report.
 * Thread-safe.
 *
 * <p>It reports at most 100 observations of each kind, and a replica remembers 16 failing flows of each kind.
 */
public final class BrokerHealthObserver {
    private static final int DAMAGED_REPLICAS_MAX = 100;

    /** A part of the broker that has something to report. It must not block, and is called by one thread at a time. */
    public interface Source {
        void observe(HealthObservations observations);
    }

    /** A partition that the metadata let this broker lead. */
    private static final class Leadership {
        private final TopicPartition name;

        /** The replica as it was last found. One that has stopped since then no longer serves, and is looked up again. */
        private Optional<ReplicaRuntime> replica = Optional.empty();

        private Leadership(TopicPartition name) {
            this.name = name;
        }

        private boolean isServed() {
            return replica.isPresent() && replica.get().view().isLeader();
        }
    }

    private final BrokerId self;
    private final Supplier<ClusterImage> metadata;
    private final LocalReplicaRegistry replicas;
    private final Supplier<List<RepairService.Damage>> damage;
    private final Clock clock;

    // Guarded by this object's monitor.
    private final List<Source> sources = new ArrayList<>();
    private HealthObservations lastPass;
    private long ledIndex = -1;
    private Map<PartitionId, Leadership> led = Map.of();

    public BrokerHealthObserver(
            BrokerId self,
            Supplier<ClusterImage> metadata,
            LocalReplicaRegistry replicas,
            Supplier<List<RepairService.Damage>> damage,
            Clock clock) {
        this.self = self;
        this.metadata = metadata;
        this.replicas = replicas;
        this.damage = damage;
        this.clock = clock;
        this.lastPass = new HealthObservations(self, clock.nowMs());
    }

    /** Asks this source too from now on. The replicas need none. */
    public synchronized void add(Source source) {
        sources.add(source);
    }

    /** Returns the observations and the damage. Call it every few seconds, because it also times the conditions. */
    public synchronized DescribeHealthResponse observe() {
        ClusterImage image = metadata.get();
        long nowMs = clock.nowMs();
        HealthObservations observations = lastPass.next(nowMs);
        observeLeaders(image, observations);
        for (ReplicaRuntime replica : replicas.all()) {
            if (!replica.isRestingAt(nowMs) || !replica.unserved().isEmpty()) {
                observeReplica(image, replica, observations);
            }
        }
        sources.forEach(source -> source.observe(observations));
        lastPass = observations;
        return DescribeHealthResponse.newBuilder()
                .addAllObservations(observations.longest())
                .addAllDamagedReplicas(damagedReplicas())
                .build();
    }

    private void observeLeaders(ClusterImage image, HealthObservations observations) {
        if (image.index() != ledIndex) {
            ledIndex = image.index();
            led = ledPartitions(image);
        }
        led.forEach((id, leadership) -> {
            if (!leadership.isServed()) {
                leadership.replica = replicas.find(id);
            }
            if (!leadership.isServed()) {
                observations.addCondition(
                        Problem.LEADER_NOT_SERVING,
                        Optional.of(leadership.name),
                        "all requests",
                        leadership.replica.isEmpty() ? "its replica is not open" : "its replica has not taken over");
            }
        });
    }

    private Map<PartitionId, Leadership> ledPartitions(ClusterImage image) {
        Map<PartitionId, Leadership> names = new HashMap<>();
        for (TopicImage topic : image.topics()) {
            for (PartitionImage partition : topic.partitions()) {
                if (partition.isLedBy(self) && !topic.isProbe()) {
                    names.put(
                            new PartitionId(topic.id(), partition.partition()),
                            new Leadership(new TopicPartition(topic.name(), partition.partition())));
                }
            }
        }
        return names;
    }

    private void observeReplica(ClusterImage image, ReplicaRuntime replica, HealthObservations observations) {
        if (replica.isSealed()
                || replica.isStopped()
                || image.topic(replica.id().topic()).filter(TopicImage::isProbe).isPresent()) {
            return;
        }
        Optional<TopicPartition> name = Optional.of(replica.topicPartition());
        for (Unserved requests : replica.unserved().unserved()) {
            if (isStillAsked(image, replica, requests)) {
                observations.addRequests(name, requests);
            }
        }
        ReplicaFileMaintenance.RetentionDelay retention = replica.storage().retentionDelay();
        observations.addDelay(Problem.RETENTION_BEHIND, name, "retention", retention.durationMs(), retention.cause());
        if (replica.storage().deletionHolds().stream().anyMatch(hold -> hold.reason() == DeletionHold.Reason.TIER)) {
            observations.addCondition(Problem.SETTINGS_CONFLICT, name, "", "");
        }
    }

    /** Clients leave a replica that has lost its role, and an offset that has expired. What failed there is over then. */
    private boolean isStillAsked(ClusterImage image, ReplicaRuntime replica, Unserved requests) {
        long offset = requests.flow().offset();
        if (offset < 0) {
            return led.containsKey(replica.id());
        }
        return offset >= replica.view().logStartOffset()
                && (led.containsKey(replica.id())
                        || (replica.view().role() == ReplicaReadBounds.Role.FOLLOWER
                                && requests.flow().kind() == Problem.READS_FAILING
                                && image.partition(replica.id())
                                        .filter(partition -> partition.isr().contains(self))
                                        .isPresent()));
    }

    /** Returns this broker's damaged ranges. */
    public List<DamagedReplica> damagedReplicas() {
        ClusterImage image = metadata.get();
        return damage.get().stream()
                .flatMap(place -> image.topic(place.id().topic()).stream()
                        .filter(topic -> !topic.isProbe())
                        .map(topic -> DamagedReplica.newBuilder()
                                .setTopic(topic.name())
                                .setPartition(place.id().partition())
                                .setBrokerId(self.value())
                                .setOffset(place.startOffset())
                                .setEndOffset(place.endOffset())
                                .setUnavailable(place.isUnavailable())
                                .build()))
                .limit(DAMAGED_REPLICAS_MAX)
                .toList();
    }
}
