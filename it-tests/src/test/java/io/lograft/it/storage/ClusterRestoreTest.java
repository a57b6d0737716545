package io.lograft.it.storage;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.client.Credentials;
import io.lograft.client.Lograft;
import io.lograft.client.LograftOptions;
import io.lograft.client.Producer;
import io.lograft.client.ProducerRecord;
import io.lograft.client.StorageStatus;
import io.lograft.it.fixtures.ClusterProcesses;
import io.lograft.it.fixtures.Eventually;
import io.lograft.it.fixtures.Operator;
import io.lograft.it.remote.S3Program;
import io.lograft.it.remote.S3Server;
import io.lograft.metadata.command.MetadataVersion;
import io.lograft.model.OffsetGaps;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.function.ToLongFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** A secure cluster loses a topic, and then all its disks, and comes back from its bucket. */
@Tag("storage")
class ClusterRestoreTest {
    private static final String UPLOADS = " -c remote.storage.enable=true -c remote.upload.interval.ms=1000";

    @RegisterExtension
    final ClusterProcesses brokers = new ClusterProcesses(3);

    @RegisterExtension
    final S3Server store = new S3Server(S3Program.S3PROXY);

    @TempDir
    Path directory;

    private Path security;
    private Operator operator;

    @BeforeEach
    void startWithABucket() throws IOException {
        security = directory.resolve("security");
        operator = new Operator(brokers, security.toString());
        operator.runs("security init");
        store.start(directory);
        brokers.start(
                directory,
                store.settings(
                        "security.dir=" + security,
                        "remote.storage.backup.interval.ms=1000",
                        "log.retention.check.interval.ms=1000",
                        "offsets.topic.num.partitions=1",
                        "share.coordinator.state.topic.num.partitions=1"));
        operator.sees("cluster describe", "metadata version " + MetadataVersion.LATEST);
        operator.runs("topic create orders -p 2 -r 3 -c local.retention.bytes=1 -c segment.bytes=16384" + UPLOADS);
    }

    @Test
    void aDeletedTopicAndALostClusterComeBack() throws Exception {
        Path alice = directory.resolve("alice");
        operator.runs("security user add alice --generate --out " + alice);
        operator.runs("security grant alice read topic:orders --group billing");
        operator.runs("topic create prices -p 1 -r 3 -c cleanup.policy=compact" + UPLOADS);
        operator.runs("topic create scratch -p 1 -r 3");
        write("orders", 0, 200);
        write("prices", 0, 20);
        write("scratch", 0, 5);
        operator.runs("topic delete-records orders --partition 0 --before 10");
        operator.runs("group reset-offsets billing --topic orders:1 --to-offset 40");
        operator.runs("group reset-offsets billing --topic scratch:0 --to-offset 5");
        operator.runs("queue create jobs --topic orders");
        operator.runs("queue reset jobs --topic orders --to-offset 70 --execute");
        awaitUploads("orders", 200);
        awaitUploads("prices", 20);
        List<String> orders = read(operator, "orders");
        List<String> prices = read(operator, "prices");
        assertThat(orders).hasSize(190);

        restoreDeletedTopics();
        assertHas(orders, prices);
        write("orders", 200, 220);
        awaitUploads("orders", 220);
        List<String> uploaded = read(operator, "orders");
        assertThat(uploaded).hasSize(210).containsAll(orders);
        operator.runs("topic create last -p 1 -r 3");
        assertThat(operator.runs("cluster backup")).contains("1 group and 1 queue", "scratch");
        operator.sees("storage status", "newest backups: metadata .* ago, offsets .* ago");

        loseAllDisks();
        restoreCluster();
        assertHas(uploaded, prices);
        assertThat(read(new Operator(brokers, alice.toString()), "orders")).isEqualTo(uploaded);
        operator.sees("group describe billing", "scratch +0 +0 +2000000000 +0 ");
        write("orders", 220, 240);
        write("prices", 20, 25);
        awaitUploads("orders", 2 * (2 * OffsetGaps.STEP + 10));
        assertThat(read(operator, "orders")).hasSize(230).containsAll(uploaded);
        assertThat(read(operator, "prices")).hasSize(25).containsAll(prices);
        operator.awaitsHealth();
    }

    private void restoreDeletedTopics() {
        operator.runs("topic delete orders");
        operator.runs("topic delete prices");
        operator.sees("storage status", "(?s)DELETED-TOPIC.*orders");
        assertThat(operator.runs("group describe billing")).doesNotContain("orders");
        assertThat(operator.tries("topic restore absent").err()).contains("UNKNOWN_TOPIC");
        operator.runs("topic create orders -p 1 -r 1");
        assertThat(operator.tries("topic restore prices --as orders").err()).contains("TOPIC_ALREADY_EXISTS");
        assertThat(operator.runs("topic restore orders --as before")).contains("restored topic orders as before");
        assertThat(read(operator, "before")).hasSize(190);
        operator.sees("group describe billing", "before +1 +40 ");
        operator.runs("topic delete before");
        operator.runs("topic delete orders");

        assertThat(operator.runs("topic restore before --as orders")).contains("all records are back");
        operator.runs("topic restore prices");
    }

    private void loseAllDisks() {
        brokers.kill(brokers.ids());
        for (int id : brokers.ids()) {
            brokers.wipeLogs(id);
            ClusterProcesses.deleteTree(brokers.metadataDirectory(id));
        }
        brokers.restart(brokers.ids());
        operator.sees("cluster describe", "metadata version " + MetadataVersion.LATEST);
    }

    private void restoreCluster() {
        String restore = "cluster restore --from " + S3Server.URL;
        assertThat(operator.tries("cluster restore --from file://" + directory).err())
                .contains("must be this cluster's remote.storage.url");
        assertThat(operator.runs(restore))
                .contains(
                        "5 topics, 1 user",
                        "1 group, 1 queue",
                        "and so empty: dlq.jobs, last, scratch",
                        "nothing was changed")
                .containsPattern("orders +2 +0 +3 +\\d+ +\\d+ (s|min) ago");
        assertThat(operator.runs("topic list")).doesNotContain("orders");

        assertThat(operator.runs(restore + " --execute")).contains("restored from cluster");
        assertThat(operator.runs(restore + " --execute --take-over")).contains("already restored", "are taken over");
    }

    private void assertHas(List<String> orders, List<String> prices) {
        assertThat(read(operator, "orders")).isEqualTo(orders);
        assertThat(read(operator, "prices")).isEqualTo(prices);
        operator.sees("topic describe orders", "local.retention.bytes");
        operator.sees("group describe billing", "orders +1 +40 ");
        operator.sees("queue describe jobs", "orders +1 +70 ");
    }

    @Test
    @Tag("long")
    void olderMetadataKeepTheUploadsSince() throws Exception {
        String backup = directory.resolve("metadata.backup").toString();
        write("orders", 0, 20);
        awaitUploads("orders", 20);
        operator.runs("metadata save", backup);
        write("orders", 20, 400);
        awaitUploads("orders", 400);
        operator.runs("topic create later -p 1 -r 1" + UPLOADS);
        write("later", 0, 5);
        awaitUploads("later", 5);
        operator.runs("topic alter later -c remote.upload.interval.ms=3600000");
        write("later", 5, 8);
        Eventually.holds(
                Operator.WAIT,
                "later records are only in the bucket",
                () -> sum(
                                "orders",
                                partition -> partition.atLeader().orElseThrow().localStart())
                        > 200);
        brokers.kill(brokers.ids());
        brokers.ids().forEach(id -> ClusterProcesses.deleteTree(brokers.metadataDirectory(id)));
        String restore =
                "metadata restore --ignore-newer --execute " + backup + " " + String.join(" ", brokers.sets(1));

        String elsewhere = " --set remote.storage.url=" + S3Server.URL + "-other";
        assertThat(operator.tries(restore + elsewhere).err())
                .contains("has nothing of cluster", "--without-remote-storage");
        assertThat(operator.runs(restore))
                .contains("brought up to date from remote storage: 3 partitions", "topic later is newer");

        brokers.restart(brokers.ids());
        operator.sees("metadata resume --ignore-newer", "leaders were elected");
        assertThat(read(operator, "later")).hasSize(8);
        assertThat(read(operator, "orders"))
                .isEqualTo(IntStream.range(0, 400)
                        .mapToObj(ClusterRestoreTest::value)
                        .sorted()
                        .toList());
    }

    private Lograft connect() {
        return Lograft.connect(LograftOptions.of(brokers.bootstrap()), Credentials.of(security));
    }

    /** In small batches, so that there are several segments. */
    private void write(String topic, int from, int end) {
        try (Lograft cluster = connect();
                Producer producer = cluster.producer()) {
            int partitionCount = topic.equals("orders") ? 2 : 1;
            for (int number = from; number < end; number++) {
                byte[] key = ("key-" + number).getBytes(StandardCharsets.UTF_8);
                var sent = producer.send(
                        ProducerRecord.of(topic, key, value(number).getBytes(StandardCharsets.UTF_8))
                                .withPartition(number % partitionCount));
                if (number % 20 == 19 || number == end - 1) {
                    producer.flush();
                    sent.join();
                }
            }
        }
    }

    private static String value(int number) {
        return number + "-" + Long.toHexString(number * 0x9e3779b97f4a7c15L).repeat(30);
    }

    private static List<String> read(Operator reader, String topic) {
        return reader.runs("consume " + topic + " --from-beginning --until-end")
                .lines()
                .sorted()
                .toList();
    }

    private void awaitUploads(String topic, long sumOfEnds) {
        Eventually.holds(
                Operator.WAIT,
                () -> topic + " is uploaded: " + operator.tries("storage status " + topic),
                () -> sum(topic, partition -> partition.remote().end()) == sumOfEnds);
    }

    /** Over the partitions, as {@code storage status} shows them. */
    private long sum(String topic, ToLongFunction<StorageStatus.Partition> figure) {
        try (Lograft cluster = connect()) {
            return cluster.admin().storage().status(topic).topics().getFirst().partitions().stream()
                    .mapToLong(figure)
                    .sum();
        }
    }
}
