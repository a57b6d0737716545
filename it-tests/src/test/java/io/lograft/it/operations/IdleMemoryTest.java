package io.lograft.it.operations;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.client.Lograft;
import io.lograft.client.NewTopic;
import io.lograft.client.Producer;
import io.lograft.client.ProducerRecord;
import io.lograft.it.fixtures.ClusterProcesses;
import io.lograft.it.fixtures.Eventually;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** Brokers with the launcher's options return memory after bulk traffic, and no pause costs an election. */
@Tag("operations")
@Tag("long")
final class IdleMemoryTest {
    private static final int RECORD_BYTES = 32 << 10;
    private static final int RECORDS = (512 << 20) / RECORD_BYTES;
    private static final long RETURNED_KIB_MIN = 64 << 10;

    @RegisterExtension
    final ClusterProcesses brokers = new ClusterProcesses(2).byLauncher("-XX:TieredStopAtLevel=1");

    @Test
    void residentMemoryFallsOnceTheTrafficHasEnded(@TempDir Path root) throws Exception {
        brokers.surround(1, Map.of("LOGRAFT_HEAP_OPTS", "-Xms32m -Xmx1g"));
        brokers.surround(2, Map.of("LOGRAFT_HEAP_OPTS", "-Xms32m -Xmx2g"));
        brokers.start(root);
        assertThat(brokers.said(1)).contains("collected by G1");

        writeInBulk();
        List<String> changesBefore = electionsAndFencings();
        Map<Integer, Long> busyKib = new HashMap<>();
        for (int id : brokers.ids()) {
            busyKib.put(id, residentKib(id));
        }

        for (int id : brokers.ids()) {
            Eventually.holds(
                    Duration.ofMinutes(4),
                    "broker " + id + " is resident with much less than " + busyKib.get(id) + " KiB",
                    () -> residentKib(id) < busyKib.get(id) - RETURNED_KIB_MIN);
        }
        assertThat(electionsAndFencings()).isNotEmpty().isEqualTo(changesBefore);
    }

    private List<String> electionsAndFencings() {
        return brokers.ids().stream()
                .flatMap(id -> brokers.said(id).lines())
                .filter(line -> line.contains("is the controller of term") || line.contains(" fencing ["))
                .toList();
    }

    /** The heaps must grow, because they cache the newest batches of each of these partitions. */
    private void writeInBulk() {
        try (Lograft cluster = Lograft.connect(brokers.bootstrap())) {
            cluster.admin().createTopic(NewTopic.of("bulk").withPartitions(48).withReplication(2));
            Producer producer = cluster.producer();
            byte[] value = new byte[RECORD_BYTES];
            for (int i = 0; i < RECORDS; i++) {
                producer.send(ProducerRecord.of("bulk", value));
            }
            producer.flush();
            assertThat(producer.stats().acknowledged()).isEqualTo(RECORDS);
        }
    }

    private long residentKib(int id) throws IOException {
        return Files.readAllLines(Path.of("/proc/" + brokers.pid(id) + "/status")).stream()
                .filter(line -> line.startsWith("VmRSS"))
                .mapToLong(line -> Long.parseLong(line.replaceAll("\\D", "")))
                .sum();
    }
}
