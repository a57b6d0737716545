package io.lograft.it.operations;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import io.lograft.broker.text.JsonTrees;
import io.lograft.client.Consumer;
import io.lograft.client.Lograft;
import io.lograft.client.Producer;
import io.lograft.client.ProducerRecord;
import io.lograft.client.reassign.ReassignmentOptions;
import io.lograft.it.fixtures.ClusterProcesses;
import io.lograft.it.fixtures.Eventually;
import io.lograft.it.fixtures.Operator;
import io.lograft.it.fixtures.Prometheus;
import io.lograft.it.fixtures.Shell;
import io.lograft.it.fixtures.SmallDisk;
import io.lograft.model.TopicPartition;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/**
 * Troubles are planted in real brokers: each alert fires in a real Prometheus and ends, and {@code explain} names the cause.
 * Brokers 2 and 3 have small disks of their own, which fill up, hang and break.
 *
 * <p>All tests share the brokers, and each ends its trouble. Those that kill brokers come last, so that the others can count on
 * what a broker has in its memory.
 */
@Tag("operations")
@Tag("root")
@Tag("prometheus")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@Tag("long")
class PlantedTroublesTest {
    private final ClusterProcesses brokers = new ClusterProcesses(3).withSpareDirectories();

    @RegisterExtension
    final AfterEachCallback output = brokers::showOutputIfFailed;

    private final Operator operator = new Operator(brokers);
    private final List<SmallDisk> disks = new ArrayList<>();
    private final Set<String> fired = new HashSet<>();
    private SmallDisk logs;
    private SmallDisk metadata;
    private SmallDisk spare;
    private Prometheus prometheus;
    private Lograft cluster;

    @BeforeAll
    void start(@TempDir Path directory) throws IOException {
        logs = disk(directory, 3, "log");
        metadata = disk(directory, 3, "metadata");
        spare = disk(directory, 2, "log-2");
        brokers.configure(3, "log.dirs=" + ClusterProcesses.logDirectory(directory, 3));
        brokers.start(
                directory,
                "offsets.topic.num.partitions=1",
                "offsets.retention.minutes=1",
                // The planted troubles must last until their alerts have fired.
                "balance.mode=off",
                // One hung disk must hold up the writes.
                "flush.mode=commit",
                "replica.lag.time.max.ms=3000");
        prometheus = new Prometheus(directory.resolve("prometheus"), brokers);
        cluster = Lograft.connect(brokers.bootstrap());
        topic("orders", 1, 2, 3);
        abandonAGroup();
    }

    /** A test that fails must not leave a disk hanging. */
    @AfterEach
    void thawDisks() {
        disks.forEach(SmallDisk::thaw);
    }

    @AfterAll
    void stop() {
        try (Prometheus _ = prometheus;
                Lograft _ = cluster) {
            brokers.end();
        } finally {
            disks.forEach(SmallDisk::close);
        }
    }

    /** This one looks back at the others, so it cannot run alone. */
    @Test
    @Order(Integer.MAX_VALUE)
    void everyAlertHasFiredUnlessItNeedsAnotherCluster() throws IOException {
        assertThat(found("alert: Lograft(\\w+)", Prometheus.rules()))
                .containsAll(fired)
                .filteredOn(alert -> !fired.contains(alert))
                .as("alerts that need another cluster, and fire in rules-test.yml only")
                .containsExactlyInAnyOrder(
                        "BrokerSick",
                        "CertificateAboutToExpire",
                        "CertificateExpiring",
                        "UserCertificateExpiring",
                        "ClientThrottled",
                        "ClientsNotServed",
                        "CompactionBehind",
                        "DeletionsPaused",
                        "LeaderUnreachable",
                        "MirrorBehind",
                        "MirrorFailed",
                        "MirrorIncomplete",
                        "MirrorStale",
                        "RemoteStorageFailing",
                        "ReplicaDamaged",
                        "RequestsFailing",
                        "TransactionOpenTooLong",
                        "UploadsBehind",
                        "RestorePointAgeing",
                        "VoterMissing",
                        "WritesSlow");
    }

    /**
     * Its minutes pass during other troubles, which spare broker 1. A coordinator looks for old offsets once a minute. One that
     * takes over after the commit finds them at its first look, and knows at its second that their record is deleted.
     */
    private void abandonAGroup() {
        topic("quiet", 1);
        operator.runs("group reset-offsets abandoned --topic quiet --to-earliest");
        write(ProducerRecord.of("quiet", "never read"));
        operator.runs("topic delete-records quiet:0 --before 1");
        place("__consumer_offsets", 2, 1, 3);
        place("__consumer_offsets", 1, 2, 3);
        operator.sees("group explain abandoned --seconds 0", "has no members");
    }

    /** Some metrics exist only once there is a group or a queue. */
    @Test
    @Order(1)
    void readersFallBehindAndAllMetricsAreServed() throws IOException {
        groupFallsBehind();
        queueFallsBehind();
        metricsAreAsDocumented();
    }

    private void groupFallsBehind() {
        long anHourAgo = System.currentTimeMillis() - 3_600_000;
        IntStream.range(0, 5)
                .forEach(i -> write(ProducerRecord.of("orders", "old").withTimestamp(anHourAgo)));
        operator.runs("group reset-offsets billing --topic orders --to-earliest");
        operator.runs("topic delete-records orders:0 --before 2");
        operator.sees("group explain billing --seconds 0", "2 records were deleted before it read them");
        operator.runs("group reset-offsets billing --to-earliest");
        fires("GroupBehind");
        prometheus.finds("lograft_group_lag_records{group='billing',topic='orders'} == 3");
        try (Consumer member = cluster.consumer("billing").subscribe("orders")) {
            Eventually.holds(
                    Operator.WAIT,
                    "the member has records",
                    () -> !member.poll(Duration.ofMillis(200)).isEmpty());
            operator.sees("group explain billing --seconds 1", "is stuck in orders-0");
        }
        operator.sees("group reset-offsets billing --to-latest", "orders +0 ");
        allEnds();
    }

    private void queueFallsBehind() {
        operator.runs("queue create mail --topic orders --no-dead-letter");
        operator.sees("queue explain mail", "has no worker for orders, where 3 records are ready");
        fires("QueueBehind");
        operator.runs("queue work mail --until-empty -- true");
        allEnds();
    }

    private void metricsAreAsDocumented() throws IOException {
        assertThatThrownBy(() ->
                        write(ProducerRecord.of("orders", "from the future").withTimestamp(Long.MAX_VALUE / 2)))
                .hasMessageContaining("INVALID_TIMESTAMP");
        StringBuilder served = new StringBuilder();
        for (int id : brokers.ids()) {
            served.append(Prometheus.get("http://" + brokers.httpAddress(id) + "/metrics?detail=topic"));
        }
        Set<String> documented =
                found("`(lograft_\\w+)`", Files.readString(Shell.ROOT.resolve("docs/reference/metrics.md")));
        Set<String> names = found("(?m)^(lograft_\\w+?)(_total|_count|_sum|_max|_bucket)?[ {]", served.toString());
        assertThat(documented)
                .containsAll(names)
                .filteredOn(name -> !names.contains(name))
                .as("metrics that need a mirror, schema validation, a skipped record or security")
                .containsExactlyInAnyOrder(
                        "lograft_mirror_failed_partitions",
                        "lograft_mirror_lag_records",
                        "lograft_mirror_lag_seconds",
                        "lograft_mirror_sync_age_seconds",
                        "lograft_mirror_uncopied_topics",
                        "lograft_rest_skipped_records",
                        "lograft_sasl_plaintext_connections",
                        "lograft_user_certificate_expiry_seconds",
                        "lograft_schema_invalid_records");
        prometheus.finds("sum(lograft_topic_produced_records_total{topic='orders'}) == 5");
        String dashboard = Files.readString(Shell.ROOT.resolve("config/grafana/dashboards/lograft.json"));
        for (JsonNode panel : JsonTrees.parse(dashboard).get("panels")) {
            JsonNode target = panel.get("targets").get(0);
            // Some panels hide what is zero, such as clients that are not throttled.
            prometheus.finds(JsonTrees.text(target.get("expr"))
                    .replace("$job", "lograft")
                    .replace("$__rate_interval", "1m")
                    .replace(" > 0", ""));
        }
    }

    @Test
    @Order(2)
    void aMoveIsThrottled() {
        topic("big", 1);
        IntStream.range(0, 12).forEach(i -> write(ProducerRecord.of("big", new byte[500_000])));
        cluster.admin()
                .reassignPartitions(
                        Map.of(new TopicPartition("big", 0), List.of(2)),
                        ReassignmentOptions.unlimited().withThrottle(1_000));
        operator.sees("partition explain big:0", "being reassigned to brokers 2: .* allowed at most");
        operator.runs("topic delete big");
    }

    @Test
    @Order(3)
    void aFollowersDisksHang() {
        makeController(1);
        brokers.expectFaults();
        logs.freeze();
        metadata.freeze();
        write(ProducerRecord.of("orders", "not for broker 3"));
        // Its lag takes the replica out of the ISR about when its broker is found sick.
        operator.sees(
                "partition explain orders:0",
                "lacks its replica at broker 3, (which is .* behind|which has not caught up|and broker 3 is sick)");
        fires("UnderReplicated");
        fires("VoterStalled");
        logs.thaw();
        metadata.thaw();
        allEnds();
    }

    @Test
    @Order(4)
    void theControllersDiskHangs() {
        makeController(3);
        metadata.freeze();
        operator.sees("cluster describe -b " + brokers.address(1), "controller [12]");
        operator.sees("topic alter orders -c retention.ms=9d", "changed topic");
        metadata.thaw();
        operator.awaitsHealth();
    }

    /**
     * Returns once the election is on all disks. A disk that hangs during one is another trouble: see
     * docs/repair/quorum.md.
     */
    private void makeController(int id) {
        operator.sees("metadata transfer-leader " + id, "the controller is broker " + id);
        operator.sees("topic alter orders -c retention.ms=" + id + "d", "changed topic");
        operator.sees("metadata status", "(?s)(.*?(leader|follower) +\\d+ +0 ){3}");
    }

    @Test
    @Order(5)
    void aDiskFills() throws IOException {
        List<Path> foreign = new ArrayList<>();
        // The broker frees its reserve, which others may take as well.
        Eventually.holds(
                Operator.WAIT,
                "the disk is full",
                () -> foreign.add(logs.fill())
                        && operator.runs("partition explain orders:0").contains("broker 3, which has a full disk"));
        fires("DiskAlmostFull");
        fires("DiskFull");
        for (Path file : foreign) {
            Files.delete(file);
        }
        allEnds();
    }

    @Test
    @Order(6)
    void theOffsetsOfAnAbandonedGroupExpire() {
        operator.sees(
                "group explain abandoned --seconds 0",
                "'abandoned': its offsets expired .* ago, after 1 minute [^:]*; lograft group reset-offsets");
        operator.sees("group explain unheard-of --seconds 0", "'unheard-of': it never committed");
    }

    @Test
    @Order(7)
    void healingFindsNoFreeBroker() {
        makeController(1);
        brokers.kill(List.of(3));
        operator.runs("broker config --set balance.dead.after.ms=1s");
        operator.runs("broker config --set balance.mode=heal");
        operator.sees("partition explain orders:0", "broker 3 is down, but no other broker is free to take a replica");
        fires("HealingBlocked");

        operator.runs("broker config --set balance.mode=off");
        brokers.restart(List.of(3));
        allEnds();
        operator.awaitsHealth();
    }

    @Test
    @Order(8)
    void twoBrokersDieAndOneComesBackUnwell() {
        brokersDie();
        brokerComesBackUnwell();
    }

    private void brokersDie() {
        topic("pair", 2, 3);
        topic("loose", 2, 3);
        operator.runs("topic alter loose -c min.insync.replicas=1");
        brokers.kill(List.of(3));
        operator.sees("partition explain pair:0", "(?s)refuses records with acks=all.*broker 3, which has been fenced");
        operator.sees("cluster health", "refuses records \\(pair-0\\) for \\d+ s");
        assertThat(operator.runs("topic describe --below-minimum"))
                .contains("topic pair", "below-minimum")
                .doesNotContain("orders");
        assertThat(operator.tries("topic create short").err()).contains("2 replicas instead of 3");
        fires("BrokerDown");
        fires("WritesRefused");
        prometheus.finds("lograft_oldest_problem_seconds > 0 and lograft_brokers_not_live == 1");
        prometheus.finds("lograft_findings{kind='below_minimum'} == 1");

        brokers.kill(List.of(2));
        fires("NoController");
        brokers.restart(List.of(3));
        operator.sees("partition explain loose:0", "has no leader: it waits for broker 2,");
        fires("PartitionOffline");
        operator.runs("topic elect-leader loose:0 --unclean");
        fires("UncleanLeader");
    }

    private void brokerComesBackUnwell() {
        brokers.surround(
                2,
                Map.of(
                        "LD_PRELOAD",
                        "/usr/$LIB/faketime/libfaketime.so.1",
                        "FAKETIME",
                        "+10m",
                        "FAKETIME_DONT_FAKE_MONOTONIC",
                        "1",
                        "FAKETIME_FORCE_MONOTONIC_FIX",
                        "0"));
        brokers.restart(List.of(2));
        fires("ClockWrong");
        spare.breakDown();
        operator.runs("topic create on-both-disks -p 8 -r 3");
        fires("LogDirectoryOffline");

        brokers.kill(List.of(2));
        spare.repair();
        brokers.surround(2, Map.of());
        brokers.restart(List.of(2));
        operator.sees("topic list", "short +1 +3");
        allEnds();
    }

    /** With one partition on these brokers. */
    private void topic(String name, Integer... replicas) {
        operator.runs("topic create " + name + " -r " + replicas.length);
        place(name, replicas);
    }

    /** Moves the only partition of a topic to these brokers, of which the first leads. */
    private void place(String name, Integer... replicas) {
        cluster.admin()
                .reassignPartitions(
                        Map.of(new TopicPartition(name, 0), List.of(replicas)), ReassignmentOptions.unlimited());
        operator.runs("partition reassign status --wait");
        operator.sees("topic elect-leader " + name, "(?m)^ +0 +" + replicas[0] + " ");
    }

    private void write(ProducerRecord record) {
        try (Producer producer = cluster.producer()) {
            producer.send(record).join();
        }
    }

    /** How full the machine's own disk is, is not up to this test. */
    private String alerts(String names) {
        return "ALERTS{alertname=~'Lograft" + names + "',directory=~'|.*broker-3/log'}";
    }

    private void fires(String alert) {
        prometheus.finds(alerts(alert));
        fired.add(alert);
    }

    private void allEnds() {
        prometheus.finds("absent(" + alerts(".*") + ")");
    }

    private SmallDisk disk(Path directory, int broker, String name) throws IOException {
        SmallDisk disk = SmallDisk.mount(
                        directory.resolve(name + ".img"),
                        ClusterProcesses.home(directory, broker).resolve(name),
                        128)
                .orElseThrow(SmallDisk::leftOut);
        disks.add(disk);
        return disk;
    }

    private static Set<String> found(String expression, String text) {
        return Pattern.compile(expression)
                .matcher(text)
                .results()
                .map(result -> result.group(1))
                .collect(Collectors.toCollection(TreeSet::new));
    }
}
