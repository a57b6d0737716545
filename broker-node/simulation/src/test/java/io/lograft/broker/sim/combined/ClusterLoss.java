package io.lograft.broker.sim.combined;

import io.lograft.broker.remote.format.BackupObjectKeys;
import io.lograft.broker.remote.format.RemoteObjectKeys;
import io.lograft.broker.sim.world.Invariant;
import io.lograft.broker.sim.world.SimWorld;
import io.lograft.broker.sim.world.SimulationFailure;
import io.lograft.metadata.control.RestoreMetadataCommandHandler;
import io.lograft.metadata.image.TopicImage;
import io.lograft.model.PartitionId;
import io.lograft.proto.v1.RestoreClusterRequest;
import io.lograft.proto.v1.RestoreClusterResponse;
import io.lograft.wire.WireBytes;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/**
 * The loss of a whole cluster, and the operator who restores it as the manual says: first the plan, then its execution,
 * which is repeated until it succeeds. Brokers are killed in the middle of it.
 */
final class ClusterLoss {
    private static final int KILLS_MAX = 3;

    private final CombinedRun run;
    private final SimWorld world;
    private final CombinedCluster lost;
    private final long savedIndex;
    private final List<TopicImage> savedTopics;
    /** The partitions whose topics must come back, live or deleted, even if the saved metadata lack them. */
    private final List<PartitionId> uploaded;

    private final boolean takesOver;
    private CombinedCluster fresh;
    private CombinedClient operator;
    private int killCount;
    private boolean isRestored;

    /** The index of the cluster's newest metadata in the bucket. Empty if it has none, and so cannot be restored. */
    static OptionalLong savedIndex(CombinedCluster cluster) {
        return cluster.run().keys(BackupObjectKeys.METADATA.prefix(cluster.clusterId())).stream()
                .flatMap(key -> BackupObjectKeys.parse(key).stream())
                .mapToLong(BackupObjectKeys.Version::order)
                .max();
    }

    /** Destroys the cluster. Calls to the store that are under way may still be carried out. */
    ClusterLoss(CombinedCluster lost) {
        this.run = lost.run();
        this.world = run.world();
        this.lost = lost;
        this.savedIndex = savedIndex(lost).orElseThrow();
        this.savedTopics = lost.topicsUnchangedSince(savedIndex);
        this.uploaded = lost.image().topics().stream()
                .filter(topic -> !topic.internal())
                .flatMap(topic -> CombinedTopics.partitions(topic).stream())
                .filter(partition ->
                        lost.image().remote().log(partition).extent().hasRecords())
                .collect(Collectors.toCollection(ArrayList::new));
        this.takesOver = world.chance(0.5);
        world.trace(() -> "CLUSTER " + lost.number() + " IS LOST");
        run.tally().count(lost.number() == 1 ? Tally.Event.CLUSTER_LOST : Tally.Event.RESTORED_CLUSTER_LOST);
        lost.sim().lose();
        if (world.chance(0.4)) {
            loseManifests();
        }
    }

    /** Those of one partition: all, or only the newest of a tier. A backup would then be restored to an older end, with a note. */
    private void loseManifests() {
        List<PartitionId> partitions = lost.sim().partitions().stream()
                .filter(partition ->
                        lost.image().remote().log(partition).extent().hasRecords())
                .filter(partition -> !run.ledger().isCompactedBeyondUploads(partition))
                .filter(partition ->
                        !run.ledger().kind(partition).equals(run.topics().input().topic))
                .toList();
        if (partitions.isEmpty()) {
            return;
        }
        PartitionId partition = partitions.get(world.between(0, partitions.size() - 1));
        List<String> manifests = world.chance(0.3) && !run.ledger().isCompacted(partition)
                ? List.of(lost.image().remote().log(partition).manifestKey())
                : run.keys(RemoteObjectKeys.ofPartition(lost.clusterId(), partition)).stream()
                        .filter(key -> key.endsWith(RemoteObjectKeys.MANIFEST))
                        .toList();
        world.trace(() -> "LOST " + manifests);
        run.ledger().manifestsLost(partition);
        uploaded.remove(partition);
        run.tally().count(Tally.Event.MANIFEST_LOST);
        manifests.forEach(run.objects().objects::remove);
    }

    void restoreInto(CombinedCluster empty) {
        fresh = empty;
        fresh.sim().succeed(lost.sim());
        operator = new CombinedClient(fresh);
        ask(request().build(), plan -> execute());
    }

    private RestoreClusterRequest.Builder request() {
        return RestoreClusterRequest.newBuilder().setUrl(BrokerRestores.URL + "/" + lost.clusterId());
    }

    private void execute() {
        killSoon();
        boolean atOnce = takesOver && world.chance(0.5);
        ask(request().setExecute(true).setTakeOver(atOnce).build(), done -> {
            if (takesOver && !done.getIsTakenOver()) {
                ask(request().setExecute(true).setTakeOver(true).build(), later -> isRestored = true);
            } else {
                isRestored = true;
            }
        });
    }

    private void ask(RestoreClusterRequest request, Consumer<RestoreClusterResponse> answer) {
        operator.<RestoreClusterResponse>operate(
                broker -> broker.restores().restoreCluster(request),
                reply -> reply.ifPresentOrElse(
                        report -> {
                            requireNoRisk(report);
                            answer.accept(report);
                        },
                        () -> fresh.after(world.between(100, 1_000), () -> ask(request, answer))));
    }

    /** Only a purge gives up records of a point. An older backup of the metadata may still have that topic. */
    private void requireNoRisk(RestoreClusterResponse report) {
        List<String> purged = report.getTopicsList().stream()
                .filter(topic -> run.ledger().isForfeited(WireBytes.topicId(topic.getTopicId())))
                .map(topic -> topic.getName())
                .toList();
        report.getGroupsAtRiskList().stream()
                .filter(risk -> purged.stream().noneMatch(risk.getReason()::contains))
                .forEach(risk -> run.fail(Invariant.NO_INPUT_SKIPPED_AFTER_RESTORE, risk.getReason()));
    }

    private void killSoon() {
        if (killCount < KILLS_MAX && world.chance(0.6)) {
            fresh.after(world.between(0, 600), this::killIfRestoring);
        }
    }

    private void killIfRestoring() {
        if (fresh.image().remote().isBeingRestored()) {
            killCount++;
            run.tally().count(Tally.Event.RESTORE_INTERRUPTED);
            fresh.kill(
                    world.chance(0.7)
                            ? operator.operatedBroker()
                            : world.between(1, fresh.sim().size()));
            killSoon();
        } else if (fresh.image().remote().origin().isEmpty()) {
            fresh.after(world.between(20, 200), this::killIfRestoring);
        }
    }

    Optional<SimulationFailure> unrest() {
        return isRestored
                ? Optional.empty()
                : Optional.of(Invariant.RESTORE_ENDS.broken("cluster " + lost.number() + " is not restored"));
    }

    /** The ledger has checked the end of each partition that has come back. A later backup may still reach the bucket. */
    void verify() {
        for (TopicImage topic : savedTopics) {
            Optional<TopicImage> back = fresh.image().topic(topic.id());
            if (back.isEmpty()
                    || !lost.definitionsSince(topic.id(), savedIndex)
                            .contains(CombinedCluster.Definition.of(back.get()))) {
                throw Invariant.UPLOADS_RESTORED.broken(topic.toRecord() + " has come back as " + back);
            }
        }
        for (PartitionId partition : uploaded) {
            if (RestoreMetadataCommandHandler.isNew(fresh.image(), partition.topic())) {
                throw Invariant.UPLOADS_RESTORED.broken("the uploads of " + partition + " have not come back");
            }
        }
    }

    /** The last audits have to come after the sweep of what was taken over. */
    Optional<SimulationFailure> unswept() {
        if (fresh.image().remote().takenOver().isEmpty()) {
            return Optional.empty();
        }
        List<String> left = run.keys(BackupObjectKeys.ofCluster(lost.clusterId()));
        if (left.isEmpty()) {
            run.tally().count(Tally.Event.TAKEN_OVER_AND_SWEPT);
            return Optional.empty();
        }
        return Optional.of(Invariant.NO_LEFTOVERS.broken("the take-over has left " + left));
    }
}
