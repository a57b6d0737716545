package io.lograft.it.remote;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.broker.remote.store.ObjectStore;
import io.lograft.broker.remote.store.ObjectStoreException;
import io.lograft.client.Lograft;
import io.lograft.client.Producer;
import io.lograft.client.ProducerRecord;
import io.lograft.it.fixtures.ClusterProcesses;
import io.lograft.it.fixtures.Eventually;
import io.lograft.it.fixtures.Operator;
import io.lograft.it.fixtures.OrderedStories;
import io.lograft.it.fixtures.Shell;
import io.lograft.metadata.command.MetadataVersion;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** An operator sets up remote storage with a mistake, and then watches it while keys go wrong and objects are lost. */
@Tag("storage")
@OrderedStories
@Tag("long")
class StorageCommandsTest {
    private final S3Server s3 = new S3Server(S3Program.S3PROXY);
    private final ClusterProcesses brokers = new ClusterProcesses(3);
    private final Operator operator = new Operator(brokers);

    @RegisterExtension
    final AfterEachCallback brokersOutput = brokers::showOutputIfFailed;

    private Lograft cluster;
    private Producer producer;
    private String clusterId;

    @BeforeAll
    void startWithoutAStoreAtBroker3(@TempDir Path directory) throws Exception {
        s3.start(directory);
        brokers.configure(1, storeSettings());
        brokers.configure(2, storeSettings());
        brokers.start(directory, "log.retention.check.interval.ms=500", "log.local.retention.bytes=1");
        operator.sees("cluster describe", "metadata version " + MetadataVersion.LATEST);
        cluster = Lograft.connect(brokers.bootstrap());
        clusterId = cluster.admin().describeCluster().clusterId();
        producer = cluster.producer();
    }

    @AfterAll
    void stop() {
        try {
            Optional.ofNullable(cluster).ifPresent(Lograft::close);
        } finally {
            s3.kill();
            brokers.end();
        }
    }

    private String[] storeSettings() {
        return s3.settings("log.remote.storage.enable=true");
    }

    @Test
    @Order(1)
    void aBrokerWithoutAStoreIsNamedAndHoldsUpTieredTopics() {
        operator.sees("storage check", "(?s)\\n +1 .* ok\\n +2 .* ok\\n +3 .* broker 3 has no remote.storage.url");
        // Broker 1 lets the topic pass if broker 3 is too slow to answer.
        Eventually.holds(Operator.WAIT, "broker 1 refuses a tiered topic", () -> {
            Shell.Result created = operator.tries("topic create early -b " + brokers.address(1));
            operator.tries("topic delete early");
            return created.err().contains("but broker 3 has no remote.storage.url");
        });

        brokers.stop(List.of(3));
        brokers.configure(3, storeSettings());
        brokers.restart(List.of(3));
        operator.awaitsHealth();
    }

    @Test
    @Order(2)
    void aHealthyStoreShowsItsUploadsAndIntactObjects() {
        assertThat(operator.runs("storage check")).containsPattern("\\n +3 +" + S3Server.URL + "( +\\d+){4} +ok\\n");
        operator.runs("topic create plain -c remote.storage.enable=false");
        operator.runs("topic create events -p 3 -c remote.upload.interval.ms=1000 -c segment.bytes=20000");
        for (int end = 5; end <= 10; end += 5) {
            writeFiveToEachPartition();
            awaitUploads(end);
        }

        operator.sees("storage status", "events +tiered +3 +[1-9]\\d+ +\\d+ +0 +0 s ");
        assertThat(operator.runs("storage status")).doesNotContain("plain");
        assertThat(operator.runs("storage status events -o json")).contains("\"remoteEnd\":10", "\"troubles\":[]");
        assertThat(operator.runs("storage verify"))
                .containsPattern("^\\d+ intact objects with \\d+ bytes of records in 3 partitions\\n");
    }

    private void writeFiveToEachPartition() {
        for (int i = 0; i < 15; i++) {
            producer.send(ProducerRecord.of("events", new byte[10_000]).withPartition(i % 3))
                    .join();
        }
    }

    /** The broker-wide local retention must have raised each local start, too. */
    private void awaitUploads(int end) {
        operator.sees("storage status events", "(events +\\d +\\d +0 +[1-9]\\d* +" + end + " +" + end + " .*\\n){3}");
    }

    @Test
    @Order(3)
    void eachCommandNamesAWrongKeyAndUploadsResumeWithTheRightOne() throws IOException {
        Path keys = Path.of(s3.access().credentials().orElseThrow().substring("file:".length()));
        String right = Files.readString(keys);
        String cause = "the secret key from remote.storage.credentials=.* is wrong";
        Files.writeString(keys, S3Server.ACCESS_KEY + ":hunter22");
        writeFiveToEachPartition();

        operator.sees(
                "storage check", "error: REMOTE_STORAGE_UNAVAILABLE: the check failed at 3 of 3 brokers.*" + cause);
        operator.sees("cluster health", "NOT_HEALTHY: .*remote storage has been failing at .*" + cause);
        operator.sees("partition explain events:0", "whose remote storage is failing .*" + cause);
        operator.sees("storage status", "events +tiered +3 +\\d+ +\\d+ +15 .*" + cause);
        for (String verb : List.of("check", "verify")) {
            Shell.Result failed = operator.tries("storage " + verb);
            assertThat(failed.status()).isEqualTo(1);
            assertThat(failed.errWithout("waiting for ", "verifying: "))
                    .hasLineCount(1)
                    .containsPattern(cause)
                    .doesNotContain("hunter22");
        }

        Files.writeString(keys, right);
        awaitUploads(15);
        operator.runs("storage check");
        operator.awaitsHealth();
    }

    @Test
    @Order(4)
    void verifyFindsMissingDamagedAndLeftoverObjects() throws ObjectStoreException {
        try (ObjectStore store = s3.store()) {
            String missing = firstObject(store, 0);
            String damaged = firstObject(store, 1);
            String unknown =
                    clusterId + "/" + "f".repeat(32) + "/0/" + Path.of(missing).getFileName();
            byte[] bytes = store.get(damaged);
            bytes[1_000] ^= 1;
            store.put(damaged, List.of(ByteBuffer.wrap(bytes)));
            store.put(unknown, List.of(ByteBuffer.allocate(7)));
            store.delete(List.of(missing));

            Shell.Result found = operator.tries("storage verify");

            assertThat(found.status()).isEqualTo(1);
            assertThat(found.out())
                    .contains(missing + " is missing", damaged + " in remote storage is damaged")
                    .contains("the unknown topic " + "f".repeat(32) + " has 1 leftover key with 7 bytes");
            assertThat(found.err()).endsWith("error: DAMAGED: 2 objects are missing or damaged in remote storage\n");
            assertThat(operator.tries("storage verify events --quick -o json").out())
                    .contains("\"problemCount\":1", missing);
            assertThat(store.get(unknown)).hasSize(7);
        }
    }

    private String firstObject(ObjectStore store, int partition) throws ObjectStoreException {
        return store.list(clusterId + "/", "").stream()
                .map(ObjectStore.Listed::key)
                .filter(key -> key.matches(".*/" + partition + "/0{20}-.*\\.log"))
                .findFirst()
                .orElseThrow();
    }

    @Test
    @Order(5)
    void aDeletedTopicIsShownAsRestorable() {
        operator.runs("topic delete events");
        operator.sees(
                "storage status", "(?s)no topic uses remote storage.*RESTORABLE-UNTIL.*\\nevents .* ago +20\\d\\d-");
    }
}
