package io.lograft.broker.sim.tiering;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.broker.log.config.RetentionConfig;
import io.lograft.broker.log.io.FaultyFileStore;
import io.lograft.broker.sim.Mutation;
import io.lograft.broker.sim.SimCluster;
import io.lograft.broker.sim.SimMachine;
import io.lograft.broker.sim.SimProcess;
import io.lograft.broker.sim.SimWorkload;
import io.lograft.metadata.command.MetadataCommand;
import io.lograft.metadata.command.RemoteExtent;
import io.lograft.metadata.command.SettingsOwner;
import io.lograft.model.PartitionId;
import java.util.Iterator;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Predicate;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Known dangers of tiered storage, each as one story in a simulated cluster with three replicas. Every story also ends
 * as any run does: all is uploaded, the bucket equals the manifests, and consumers read all records from the start.
 */
@Tag("simulation")
@Tag("slow")
class TieringScenarioTest {
    private SimCluster cluster;

    /** Runs a story with the first seed whose settings fit it. It begins when the first uploads are committed. */
    private void tell(Predicate<SimCluster> fits, Runnable story) {
        tell(clustersThat(fits).findFirst().orElseThrow(), story);
    }

    private static Stream<SimCluster> clustersThat(Predicate<SimCluster> fits) {
        return LongStream.iterate(1, seed -> seed + 1)
                .mapToObj(seed -> new SimCluster(seed, SimWorkload.TIERED, Mutation.NONE, false))
                .filter(drawn -> !drawn.changesSettings() && drawn.size() == 3 && drawn.minimum() == 2)
                .filter(fits);
    }

    private void tell(SimCluster drawn, Runnable story) {
        cluster = drawn;
        cluster.run(() -> {
            cluster.await("the first upload", () -> extent().hasRecords());
            story.run();
        });
    }

    private static boolean keepsAll(SimCluster drawn) {
        return drawn.retention().equals(new RetentionConfig(-1, -1));
    }

    private PartitionId partition() {
        return cluster.userPartitions().getFirst();
    }

    private RemoteExtent extent() {
        return cluster.quorum().image().remote().log(partition()).extent();
    }

    private SimMachine leader() {
        return cluster.machine(cluster.partitionImage(partition()).orElseThrow().leader());
    }

    private SimBucket bucket() {
        return cluster.tiering().orElseThrow().bucket();
    }

    private void pass(long ms) {
        cluster.world().runUntil(cluster.world().nowMs() + ms);
    }

    /** The leader has read the last object's producers, stored the next object, or stored the manifest. */
    @ParameterizedTest
    @ValueSource(strings = {"get .*/0/.*\\.log", "put .*/0/.*\\.log", "put .*/0/.*\\.manifest"})
    void aLeaderThatWakesAfterItsSuccessorsUploadsLeavesNoGapAndNoGarbage(String lastCall) {
        tell(TieringScenarioTest::keepsAll, () -> {
            SimProcess paused = leader().process();
            bucket().onceAt(lastCall, () -> paused.pauseUntil(Long.MAX_VALUE));
            cluster.await("the pause", paused::isPaused);
            long end = extent().endOffset();
            cluster.await("the successor's upload", () -> extent().endOffset() > end);
            paused.pauseUntil(0);
            pass(1_000);
        });
    }

    @Test
    void aNewLeaderCountsNeitherFailedUploadsNorLocalCopiesAgainstTheRetention() {
        tell(drawn -> drawn.retention().ms() < 0 && drawn.retention().bytes() / 1_000 == 4, () -> {
            cluster.await("the retention", () -> extent().startOffset() > 0);
            bucket().troubleAll(SimBucket.Trouble.ANSWER_LOST);
            pass(2_000);
            long start = extent().startOffset();
            leader().crash();
            bucket().heal();
            cluster.await("the successor's retention", () -> extent().startOffset() > start);
        });
    }

    @Test
    void noLeaderDeletesARecordOrAnObjectWhileDeletionsArePaused() {
        tell(drawn -> drawn.retention().ms() < 0 && drawn.retention().bytes() / 1_000 == 4, () -> {
            cluster.await("the retention", () -> extent().startOffset() > 0);
            pauseDeletions("true");
            pass(2_000);
            RemoteExtent paused = extent();
            bucket().onceAt(
                            "delete .*\\.(log|manifest).*",
                            () -> assertThat(cluster.quorum().image().areDeletionsPaused())
                                    .as("a deletion in the pause")
                                    .isFalse());
            leader().crash();
            cluster.await("far more than the retention", () -> extent().sizeBytes() > 8_000);
            assertThat(extent().startOffset()).isEqualTo(paused.startOffset());

            pauseDeletions("false");
            cluster.await("the retention again", () -> extent().startOffset() > paused.startOffset());
        });
    }

    private void pauseDeletions(String value) {
        MetadataCommand change = new MetadataCommand.AlterSettings(
                SettingsOwner.ALL_BROKERS, new TreeMap<>(Map.of("deletions.paused", value)), new TreeSet<>(), false);
        cluster.await(
                "deletions.paused=" + value,
                () -> cluster.quorum()
                        .administer(change)
                        .filter(reply -> reply.isOk())
                        .isPresent());
    }

    @Test
    void writesContinueAndNoReplicaDropsARecordWhileTheStoreStalls() {
        tell(TieringScenarioTest::keepsAll, () -> {
            bucket().troubleAll(SimBucket.Trouble.STALLED);
            pass(500);
            long end = extent().endOffset();
            long committed = cluster.checker().committedEnd(partition());
            pass(8_000);

            assertThat(cluster.checker().committedEnd(partition())).isGreaterThan(committed + 50);
            assertThat(cluster.machines())
                    .allMatch(machine -> machine.storage().content(partition()).logStartOffset() <= end);
        });
    }

    /** An upload that needs the leader's stuck disk never ends, so only some seeds get as far as the power cut. */
    @Test
    void afterAPowerCutOfAllBrokersTheLogResumesAtTheRemoteEnd() {
        AtomicBoolean hasLostPower = new AtomicBoolean();
        Iterator<SimCluster> clusters = clustersThat(drawn -> keepsAll(drawn) && drawn.losesTails())
                .limit(10)
                .iterator();
        while (clusters.hasNext() && !hasLostPower.get()) {
            tell(clusters.next(), () -> hasLostPower.set(cutPowerAfterAnUploadFromPageCaches()));
        }

        assertThat(hasLostPower).isTrue();
    }

    private boolean cutPowerAfterAnUploadFromPageCaches() {
        cluster.machines().forEach(SimMachine::stickDisk);
        long flushedMax = cluster.machines().stream()
                .mapToLong(machine -> machine.storage().content(partition()).logEndOffset())
                .max()
                .orElseThrow();
        pass(5_000);
        if (extent().endOffset() <= flushedMax + 10) {
            cluster.machines().forEach(SimMachine::healDisk);
            return false;
        }
        for (SimMachine machine : cluster.machines()) {
            machine.losePower(() -> FaultyFileStore.Loss.ALL);
            machine.healDisk();
            machine.start();
        }
        long end = extent().endOffset();
        cluster.await("the next upload", () -> extent().endOffset() > end);

        assertThat(cluster.partitionImage(partition()).orElseThrow().lastUncleanEpoch())
                .isPositive();
        return true;
    }

    @Test
    void aTopicThatIsRecreatedWhileTheStoreIsDownIsEmptyAndTheOldKeysGo() {
        tell(TieringScenarioTest::keepsAll, () -> {
            bucket().troubleAll(SimBucket.Trouble.REFUSED);
            cluster.makeTopicAnew();
            pass(1_000);

            assertThat(extent()).isEqualTo(RemoteExtent.NONE);
            assertThat(cluster.quorum().image().remote().deletedTopics()).hasSize(1);
        });
    }

    @Test
    void aReplicaOnANewDiskCopiesOnlyTheLocalPart() {
        tell(TieringScenarioTest::keepsAll, () -> {
            cluster.await("the local retention", () -> cluster.checker().logStart(partition()) > 0);
            long localStart = cluster.checker().logStart(partition());
            SimMachine follower = cluster.machine(leader().id() % 3 + 1);
            follower.crash();
            follower.storage().wipeAll();
            follower.start();
            cluster.await(
                    "the first copied records",
                    () -> Optional.ofNullable(follower.storage().content(partition()))
                            .filter(log -> log.logEndOffset() > log.logStartOffset())
                            .isPresent());

            assertThat(follower.storage().content(partition()).batchAt(localStart - 1))
                    .isNull();
        });
    }
}
