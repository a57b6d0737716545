package io.lograft.it.faults;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.broker.log.buffer.WriteBufferPool;
import io.lograft.client.Lograft;
import io.lograft.client.NewTopic;
import io.lograft.client.Producer;
import io.lograft.client.ProducerRecord;
import io.lograft.it.fixtures.ClusterProcesses;
import io.lograft.it.fixtures.DiskFaults;
import io.lograft.it.fixtures.Eventually;
import io.lograft.it.fixtures.PowerSupply;
import io.lograft.it.fixtures.ReplicaFiles;
import io.lograft.it.fixtures.ReplicatedTopics;
import io.lograft.it.fixtures.SmallDisk;
import io.lograft.it.load.LoadShape;
import io.lograft.it.load.RecordLoad;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Three brokers on real file systems meet their faults while their partitions are busy enough to have write buffers. */
@Tag("faults")
@Tag("root")
@Tag("long")
class WriteBufferFaultsTest {
    private static final String TOPIC = "busy";
    private static final String MARKED = "marked";
    private static final Duration PATIENCE = Duration.ofMinutes(2);

    /** About 1 MB a second, for one partition. */
    private static final LoadShape BUSY = LoadShape.DEFAULT.of(0, 5_000);

    @RegisterExtension
    final ClusterProcesses brokers = new ClusterProcesses(3).withDiskFaults();

    @TempDir
    Path directory;

    private final PowerSupply power = new PowerSupply(brokers);

    private interface Faulty {
        void run(Lograft cluster, RecordLoad load) throws Exception;
    }

    @AfterEach
    void unmount() {
        power.close();
    }

    @Test
    void aKillOfAllBrokersAndAPowerCutLoseNoAcknowledgedRecord() throws Exception {
        underLoad(SmallDisk.FileSystem.EXT4, (cluster, load) -> {
            brokers.kill(brokers.ids());
            brokers.restart(brokers.ids());
            awaitBuffers(cluster, load);

            power.cut();
            brokers.restart(brokers.ids());
        });
    }

    @ParameterizedTest
    @EnumSource
    void powerCutsAFullDiskAndAHungDiskLoseNoAcknowledgedRecord(SmallDisk.FileSystem kind) throws Exception {
        underLoad(kind, (cluster, load) -> {
            for (int cut = 0; cut < 3; cut++) {
                power.cut();
                brokers.restart(brokers.ids());
                awaitBuffers(cluster, load);
            }

            for (int broker : List.of(followerOf(cluster), leaderOf(cluster))) {
                Path ballast = power.diskOf(broker).fill();
                load.awaitMore(40_000, PATIENCE);
                Files.delete(ballast);
                awaitBuffers(cluster, load);
            }

            SmallDisk hung = power.diskOf(followerOf(cluster));
            hung.freeze();
            load.awaitMore(20_000, PATIENCE);
            hung.thaw();
        });
    }

    /** The broker must report that it may have lost records, and get them back. */
    @Test
    void aKillTakesAcknowledgedRecordsFromABrokerWhoseFsyncsHangAndTheOthersKeepThem() throws Exception {
        underLoad(SmallDisk.FileSystem.EXT4, (cluster, load) -> {
            ReplicatedTopics.create(
                    cluster.admin(), NewTopic.of(MARKED).withPartitions(1).withReplication(3));
            try (Producer producer = cluster.producer()) {
                sendUntilBufferedAt(producer, 1);
                brokers.disk(1).hang(brokers.logDirectory(1), DiskFaults.Affected.FSYNCS);
                producer.send(ProducerRecord.of(MARKED, "in one write buffer")).join();
                brokers.kill(brokers.ids());
            }
            brokers.disk(1).heal();
            assertThat(markedSegmentAt(1)).doesNotContain("in one write buffer");

            brokers.restart(List.of(1, 2));
            brokers.restart(List.of(3));

            assertThat(brokers.said(1)).containsPattern(MARKED + "-0.*not fsynced before the last stop may be lost");

            Eventually.holds(
                    PATIENCE,
                    "broker 1 has the record again",
                    () -> markedSegmentAt(1).contains("in one write buffer"));
        });
    }

    private void sendUntilBufferedAt(Producer producer, int broker) {
        int[] count = {0};
        Eventually.holds(PATIENCE, "an acknowledged record is not in the segment", () -> {
            for (int i = 0; i < 10; i++) {
                producer.send(ProducerRecord.of(MARKED, "x".repeat(10_000) + ++count[0] + "."))
                        .join();
            }
            return !markedSegmentAt(broker).contains("x" + (count[0] - 3) + ".");
        });
    }

    private String markedSegmentAt(int broker) throws IOException {
        Path segment = brokers.logDirectory(broker).resolve(MARKED + "-0/00000000000000000000.log");
        return Files.readString(segment, StandardCharsets.ISO_8859_1);
    }

    private void underLoad(SmallDisk.FileSystem kind, Faulty faults) throws Exception {
        power.mountDisks(directory, kind);
        brokers.start(directory, "balance.mode=off", "health.probation.ms=2000");
        ReplicaFiles files;
        try (Lograft cluster = Lograft.connect(brokers.bootstrap())) {
            ReplicatedTopics.create(
                    cluster.admin(), NewTopic.of(TOPIC).withPartitions(1).withReplication(3));
            try (RecordLoad load = RecordLoad.start(cluster, TOPIC, BUSY)) {
                awaitBuffers(cluster, load);
                faults.run(cluster, load);
                awaitBuffers(cluster, load);
                load.finish(PATIENCE);
                load.audit(cluster);
            }
            files = ReplicaFiles.of(cluster, TOPIC);
        }
        Eventually.holds(
                PATIENCE,
                "the idle brokers have no buffers",
                () -> brokers.ids().stream().noneMatch(this::hasBuffers));
        brokers.stop(brokers.ids());
        files.assertSameEverywhere(brokers);
    }

    private void awaitBuffers(Lograft cluster, RecordLoad load) {
        Faults.awaitHealth(cluster, PATIENCE);
        load.awaitMore(5_000, PATIENCE);
        Eventually.holds(
                PATIENCE,
                "all brokers have buffers",
                () -> brokers.ids().stream().allMatch(this::hasBuffers));
    }

    private boolean hasBuffers(int broker) {
        return Files.exists(brokers.logDirectory(broker).resolve(WriteBufferPool.MARKER));
    }

    private static int followerOf(Lograft cluster) {
        return leaderOf(cluster) % 3 + 1;
    }

    private static int leaderOf(Lograft cluster) {
        return cluster.admin().describeTopic(TOPIC).partitions().getFirst().leader();
    }
}
