package io.lograft.it.remote;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.client.Admin;
import io.lograft.client.Lograft;
import io.lograft.client.NewTopic;
import io.lograft.client.TopicDescription;
import io.lograft.it.fixtures.ClusterProcesses;
import io.lograft.it.fixtures.Eventually;
import io.lograft.it.fixtures.Operator;
import io.lograft.it.fixtures.Prometheus;
import io.lograft.it.fixtures.ReplicatedTopics;
import io.lograft.it.load.LoadShape;
import io.lograft.it.load.RecordLoad;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/**
 * More than ten times the local retention is written to three brokers, while brokers and the store are killed. A new and
 * a moved replica then copy only the local part, become leaders, and serve every record from offset 0.
 */
abstract class TieredFaults {
    private static final Duration WAIT = Duration.ofMinutes(3);
    private static final String TOPIC = "events";
    private static final int PARTITIONS = 2;
    private static final int RECORD_BYTES = 200;
    private static final int STAGES = 6;
    private static final int STAGE_SECONDS = 2;

    @RegisterExtension
    final ClusterProcesses brokers = new ClusterProcesses(3).withKafka();

    @RegisterExtension
    final S3Server store;

    @TempDir
    Path directory;

    private final Operator operator = new Operator(brokers);
    private final int localBytes;

    /** Twice the local retention of each partition. */
    private final int recordsPerStage;

    private Admin admin;
    private RecordLoad load;
    private int stage;

    TieredFaults(S3Program program, int localBytes) {
        this.store = new S3Server(program);
        this.localBytes = localBytes;
        this.recordsPerStage = 2 * PARTITIONS * localBytes / RECORD_BYTES;
    }

    @Test
    void historyOutlivesKillsAndIsNotCopiedToNewReplicas() throws Exception {
        store.start(directory);
        brokers.start(
                directory, store.settings("log.retention.check.interval.ms=200", "offsets.topic.num.partitions=2"));
        try (Lograft cluster = Lograft.connect(brokers.bootstrap())) {
            admin = cluster.admin();
            createTopic();
            LoadShape shape = LoadShape.DEFAULT.of(STAGES * recordsPerStage, recordsPerStage / STAGE_SECONDS);
            try (RecordLoad started = RecordLoad.start(cluster, TOPIC, shape)) {
                load = started;
                write();
                awaitAll(
                        "the first segments leave the disks", log -> remote(log).localStart() > 0);
                killALeader();
                killTheStore();
                int killed = killALeaderWhoseUploadHangs();
                write();
                load.finish(WAIT);
                awaitOnlyTheLocalPartOnDisks(killed);

                replaceTheDiskOf(killed);
                int moved = killed % 3 + 1;
                moveAReplicaOffAndOnto(moved);
                lead(0, moved);
                lead(1, killed);

                operator.runs("storage check");
                operator.runs("storage verify");
                load.audit(cluster);
                load.auditByKafka(brokers.kafkaBootstrap());
            }
        }
        assertThat(brokers.ids()).allSatisfy(id -> assertThat(brokers.said(id)).doesNotContain(S3Server.SECRET_KEY));
    }

    private void createTopic() {
        ReplicatedTopics.create(
                admin,
                NewTopic.of(TOPIC)
                        .withPartitions(PARTITIONS)
                        .withReplication(3)
                        .withConfig("remote.storage.enable", "true")
                        .withConfig("remote.upload.interval.ms", "1000")
                        .withConfig("local.retention.bytes", "" + localBytes)
                        .withConfig("segment.bytes", "" + localBytes / 4));
    }

    /** Lets the producers send the records of the next stage, and returns when a quarter of them are acknowledged. */
    private void beginToWrite() {
        load.holdAt(++stage * recordsPerStage);
        load.awaitMore(recordsPerStage / 4, WAIT);
    }

    private void write() {
        beginToWrite();
        awaitTheStage();
    }

    private void awaitTheStage() {
        load.awaitAcknowledged((long) stage * recordsPerStage, WAIT);
    }

    private void killALeader() {
        List<Integer> leader = List.of(partition(0).leader());
        beginToWrite();
        brokers.kill(leader);
        awaitTheStage();
        // The broker comes back with a log that ends before the others' local start.
        write();
        awaitUploads();
        brokers.restart(leader);
        awaitInSync();
    }

    private void killTheStore() throws IOException {
        beginToWrite();
        store.kill();
        awaitTheStage();
        Eventually.holds(
                WAIT,
                "a broker says why it cannot upload",
                () -> brokers.ids().stream()
                        .anyMatch(id -> brokers.said(id).contains("cannot connect; start the store")));
        assertThat(logs())
                .allSatisfy(log -> assertThat(remote(log).localStart())
                        .as("only uploaded records have left the disks")
                        .isLessThanOrEqualTo(remote(log).end()));
        store.restart();
        awaitUploads();
    }

    private int killALeaderWhoseUploadHangs() {
        int leader = partition(1).leader();
        store.pause();
        write();
        Eventually.holds(WAIT, "an upload is overdue", () -> metric(leader, "lograft_remote_upload_lag_seconds") > 0);
        brokers.kill(List.of(leader));
        store.resume();
        return leader;
    }

    private void awaitOnlyTheLocalPartOnDisks(int stopped) {
        awaitUploads();
        assertThat(logs()).allSatisfy(log -> assertThat(remote(log).sizeBytes()).isGreaterThan(10L * localBytes));
        for (int id : brokers.ids()) {
            Eventually.holds(
                    WAIT,
                    () -> "broker " + id + " has only the local part of " + logs(),
                    () -> id == stopped || bytesOnDisk(id) <= PARTITIONS * copiedBytesMax());
        }
    }

    private void replaceTheDiskOf(int id) throws IOException {
        brokers.wipeLogs(id);
        brokers.restart(List.of(id));
        awaitInSync();
        assertThat(replicatedBytes(id)).as("copied by the new replicas").isBetween(1L, PARTITIONS * copiedBytesMax());
    }

    private void moveAReplicaOffAndOnto(int id) throws IOException {
        reassign(0, brokers.ids().stream().filter(other -> other != id).toList());
        Path files = brokers.logDirectory(id).resolve(TOPIC + "-0");
        Eventually.holds(WAIT, files + " is deleted", () -> !Files.exists(files));
        long before = replicatedBytes(id);
        reassign(0, brokers.ids());
        assertThat(replicatedBytes(id) - before)
                .as("copied by the moved replica")
                .isBetween(1L, copiedBytesMax());
    }

    /** Segments leave whole, and one may have grown beyond its size by a batch. */
    private long copiedBytesMax() {
        return 3L * localBytes;
    }

    private void lead(int number, int id) throws IOException {
        reassign(
                number,
                Stream.concat(Stream.of(id), brokers.ids().stream()).distinct().toList());
        Eventually.holds(WAIT, () -> "broker " + id + " leads " + partition(number), () -> {
            operator.tries("topic elect-leader " + TOPIC);
            return partition(number).leader() == id;
        });
    }

    private void reassign(int number, List<Integer> replicas) throws IOException {
        Path plan = Files.writeString(directory.resolve("plan.json"), """
                {"version": 1, "partitions": [{"topic": "%s", "partition": %d, "replicas": %s}]}
                """.formatted(TOPIC, number, replicas));
        operator.runs("partition reassign execute --wait --file", plan.toString());
    }

    private void awaitUploads() {
        awaitAll("all is uploaded", log -> remote(log).end() == log.logEnd());
    }

    private void awaitInSync() {
        Eventually.holds(
                WAIT,
                () -> "all replicas are in sync: " + admin.describeTopic(TOPIC),
                () -> admin.describeTopic(TOPIC).partitions().stream()
                        .allMatch(partition -> partition.isr().size() == 3));
    }

    private void awaitAll(String what, Predicate<TopicDescription.Log> holds) {
        Eventually.holds(
                WAIT,
                () -> what + ": " + admin.describeTopic(TOPIC),
                () -> logs().stream().allMatch(holds));
    }

    private TopicDescription.Partition partition(int number) {
        return admin.describeTopic(TOPIC).partitions().get(number);
    }

    private List<TopicDescription.Log> logs() {
        return admin.describeTopic(TOPIC).partitions().stream()
                .map(partition -> partition.log().orElseThrow())
                .toList();
    }

    private static TopicDescription.Remote remote(TopicDescription.Log log) {
        return log.remote().orElseThrow();
    }

    private long bytesOnDisk(int id) throws IOException {
        try (Stream<Path> files = Files.walk(brokers.logDirectory(id))) {
            return files.filter(file -> file.toString().matches(".*/" + TOPIC + "-\\d+/.*\\.log"))
                    .mapToLong(file -> file.toFile().length())
                    .sum();
        }
    }

    private long replicatedBytes(int id) throws IOException {
        return (long) metric(id, "lograft_replicated_bytes");
    }

    private double metric(int id, String name) throws IOException {
        return Prometheus.value(Prometheus.get("http://" + brokers.httpAddress(id) + "/metrics"), name);
    }
}
