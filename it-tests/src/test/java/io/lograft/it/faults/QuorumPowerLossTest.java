package io.lograft.it.faults;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.client.Lograft;
import io.lograft.client.NewTopic;
import io.lograft.client.Producer;
import io.lograft.client.ProducerRecord;
import io.lograft.it.fixtures.ClusterProcesses;
import io.lograft.it.fixtures.DiskFaults;
import io.lograft.it.fixtures.PowerSupply;
import io.lograft.it.fixtures.ReplicatedTopics;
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

/**
 * With {@code flush.mode=quorum}, three brokers on real file systems lose power while the fsyncs of one of them hang.
 * That broker must really lose acknowledged records in some round, or else the test has proved nothing.
 */
@Tag("faults")
@Tag("root")
@Tag("long")
class QuorumPowerLossTest {
    private static final int NO_BROKER = 0;
    private static final Duration PATIENCE = Duration.ofMinutes(2);

    /** Two brokers return together, because the controller needs two voters. Then {@code last} returns. */
    private record Outage(int slowDisk, int lostDisk, int last) {}

    private static final List<Outage> OUTAGES =
            List.of(new Outage(1, NO_BROKER, 2), new Outage(2, 3, 1), new Outage(3, 1, 3), new Outage(1, 1, 2));

    @RegisterExtension
    final ClusterProcesses brokers = new ClusterProcesses(3).withDiskFaults();

    @TempDir
    Path directory;

    private final PowerSupply power = new PowerSupply(brokers);
    private int roundsWithLostTail;

    @AfterEach
    void unmount() {
        power.close();
    }

    @Test
    void noAcknowledgedRecordIsLost() throws Exception {
        power.mountDisks(directory);
        brokers.start(directory, "flush.mode=quorum");
        try (Lograft cluster = Lograft.connect(brokers.bootstrap())) {
            for (Outage outage : OUTAGES) {
                survive(cluster, "load-" + OUTAGES.indexOf(outage), outage);
            }
        }
        assertThat(roundsWithLostTail).isPositive();
    }

    private void survive(Lograft cluster, String topic, Outage outage) throws Exception {
        String marked = topic + "-marked";
        ReplicatedTopics.create(
                cluster.admin(), NewTopic.of(topic).withPartitions(3).withReplication(3));
        ReplicatedTopics.create(
                cluster.admin(), NewTopic.of(marked).withPartitions(1).withReplication(3));
        try (RecordLoad load = RecordLoad.start(cluster, topic, LoadShape.DEFAULT.of(0, 300));
                Producer producer = cluster.producer()) {
            producer.send(ProducerRecord.of(marked, "on every disk")).join();
            load.awaitAcknowledged(300, PATIENCE);

            brokers.disk(outage.slowDisk()).hang(brokers.logDirectory(outage.slowDisk()), DiskFaults.Affected.FSYNCS);
            producer.send(ProducerRecord.of(marked, "in one page cache")).join();
            load.awaitMore(50, PATIENCE);
            boolean wasInSync = cluster.admin()
                            .describeTopic(marked)
                            .partitions()
                            .getFirst()
                            .isr()
                            .size()
                    == 3;
            power.cut();
            roundsWithLostTail += wasInSync && !isStored(outage.slowDisk(), marked, "in one page cache") ? 1 : 0;

            restart(outage);
            load.awaitMore(300, PATIENCE);
            load.finish(PATIENCE);
            load.audit(cluster);
        }
        Faults.awaitHealth(cluster, PATIENCE);
        for (int id : brokers.ids()) {
            assertThat(isStored(id, marked, "in one page cache"))
                    .as("at broker " + id)
                    .isTrue();
        }
    }

    private void restart(Outage outage) {
        if (outage.lostDisk() != NO_BROKER) {
            brokers.wipeLogs(outage.lostDisk());
        }
        brokers.restart(brokers.ids().stream().filter(id -> id != outage.last()).toList());
        brokers.restart(List.of(outage.last()));
    }

    private boolean isStored(int broker, String topic, String value) throws IOException {
        Path segment = brokers.logDirectory(broker).resolve(topic + "-0").resolve("00000000000000000000.log");
        return Files.exists(segment)
                && Files.readString(segment, StandardCharsets.ISO_8859_1).contains(value);
    }
}
