package io.lograft.broker.sim;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import io.lograft.broker.host.scrub.ScrubConfig;
import io.lograft.broker.log.config.RetentionConfig;
import io.lograft.broker.log.io.AtomicFileIo;
import io.lograft.broker.log.io.FaultyFileStore;
import io.lograft.metadata.command.MetadataCommand;
import io.lograft.metadata.command.PartitionTarget;
import io.lograft.metadata.setting.RemoteStorageSettingTable;
import io.lograft.model.BrokerId;
import io.lograft.model.PartitionId;
import io.lograft.model.TopicId;
import io.lograft.record.BatchHeader;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The same batch is damaged in all replicas of a simulated cluster, and its only intact copy is somewhere else. */
@Tag("simulation")
@Tag("slow")
class RepairSourceScenarioTest {
    private static final String SEGMENT = "/00000000000000000000.log";
    private static final String FIRST = "events-0" + SEGMENT;
    private static final String LOCAL_BYTES = RemoteStorageSettingTable.LOCAL_RETENTION_BYTES.topicKey();

    private SimCluster cluster;
    private byte[] intact;

    private void tell(SimWorkload workload, ThrowingCallable story) {
        cluster = LongStream.iterate(1, seed -> seed + 1)
                .mapToObj(seed -> SimCluster.withSafeDefaults(seed, workload))
                .filter(drawn -> drawn.size() == 3
                        && drawn.minimum() == 2
                        && drawn.retention().equals(new RetentionConfig(-1, -1)))
                .filter(drawn -> drawn.machines().stream()
                                .allMatch(machine -> machine.storage().disks().size() == 1)
                        && !drawn.holdsGroups(new PartitionId(new TopicId(1, 1), 0)))
                .findFirst()
                .orElseThrow();
        cluster.scrub(new ScrubConfig(16 << 20, 1_000));
        cluster.run(() -> assertThatCode(story).doesNotThrowAnyException());
    }

    @Test
    void theBucketRepairsAllReplicas() {
        tell(SimWorkload.TIERED, () -> {
            assertThat(cluster.alterTopic(Map.of(LOCAL_BYTES, "100000000"))).isTrue();
            pass(6_000);

            damage(1, 2, 3);
            pass(5_000);

            assertRepaired(1, 2, 3);
            cluster.alterTopic(cluster.tiering().orElseThrow().topicSettings());
        });
    }

    @Test
    void aLeaderEpochNeedsNoOtherCopy() {
        tell(SimWorkload.PLAIN, () -> {
            pass(5_000);
            intact = AtomicFileIo.read(files(1), FIRST);
            for (int broker = 1; broker <= 3; broker++) {
                files(broker).flipBit(FIRST, BatchHeader.LEADER_EPOCH_POSITION + 3, broker);
            }

            pass(5_000);

            assertRepaired(1, 2, 3);
        });
    }

    @Test
    void anArchiveWithAnotherEpochDoesNotHideTheNextOne() {
        tell(SimWorkload.PLAIN, () -> {
            pass(5_000);
            damage(1, 2, 3);
            ByteBuffer diverged = ByteBuffer.wrap(intact.clone());
            for (int at = 0;
                    at < intact.length;
                    at += BatchHeader.read(diverged, at).sizeBytes()) {
                diverged.putInt(at + BatchHeader.LEADER_EPOCH_POSITION, 77);
            }
            archive(1, diverged.array());
            String second = archive(2, intact);

            pass(5_000);

            assertRepaired(1, 2, 3);
            assertThat(AtomicFileIo.read(files(2), second)).isEqualTo(intact);
        });
    }

    @Test
    void aReplicaThatWasRemovedWhileItsBrokerWasDownRepairsTheOthersAndThenGoes() {
        tell(SimWorkload.PLAIN, () -> {
            pass(5_000);
            cluster.machine(3).crash();
            pass(5_000);
            reassign(1, 2);
            damage(1, 2);
            pass(5_000);
            assertThat(cluster.process(1).member().repairs().damaged()).hasSize(1);

            cluster.machine(3).start();
            pass(8_000);

            assertRepaired(1, 2);
            assertThat(files(3).list("")).noneMatch(name -> name.startsWith("events-0"));
            reassign(1, 2, 3);
        });
    }

    @Test
    void withoutDamageARemovedReplicaIsGoneWithinASecond() {
        tell(SimWorkload.PLAIN, () -> {
            pass(3_000);
            reassign(1, 2);
            pass(1_000);

            assertThat(files(3).list("")).noneMatch(name -> name.startsWith("events-0"));
            reassign(1, 2, 3);
        });
    }

    private void damage(int... brokers) throws IOException {
        intact = AtomicFileIo.read(files(1), FIRST);
        for (int broker : brokers) {
            files(broker).flipBit(FIRST, 30, 0);
        }
    }

    private void assertRepaired(int... brokers) throws IOException {
        int sizeBytes = BatchHeader.read(ByteBuffer.wrap(intact), 0).sizeBytes();
        for (int broker : brokers) {
            assertThat(AtomicFileIo.read(files(broker), FIRST)).startsWith(Arrays.copyOf(intact, sizeBytes));
            assertThat(cluster.process(broker).member().repairs().damaged()).isEmpty();
        }
    }

    /** Creates an archive on broker 2, and returns the path of its segment. */
    private String archive(int number, byte[] segment) throws IOException {
        String folder = "events-0." + partition().topic() + "." + number + "-kept";
        files(2).createDirectory(folder);
        AtomicFileIo.replace(
                files(2), folder + "/partition.metadata", AtomicFileIo.read(files(2), "events-0/partition.metadata"));
        AtomicFileIo.replace(files(2), folder + SEGMENT, segment);
        return folder + SEGMENT;
    }

    private void reassign(int... brokers) {
        List<BrokerId> target = IntStream.of(brokers).mapToObj(BrokerId::new).toList();
        cluster.await(
                "a controller",
                () -> cluster.quorum()
                        .administer(new MetadataCommand.ReassignPartitions(
                                List.of(new PartitionTarget(partition(), target)), 0, false))
                        .isPresent());
        cluster.await(
                "the reassignment",
                () -> cluster.partitionImage(partition())
                        .orElseThrow()
                        .replicaIds()
                        .equals(target));
    }

    private PartitionId partition() {
        return cluster.userPartitions().getFirst();
    }

    private FaultyFileStore files(int broker) {
        return cluster.machine(broker).storage().disks().getFirst().files();
    }

    private void pass(long ms) {
        cluster.world().runUntil(cluster.world().nowMs() + ms);
    }
}
