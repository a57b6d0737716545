package io.lograft.broker.report;

import static io.lograft.broker.report.Snapshots.NOW;
import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.client.ClusterDescription;
import io.lograft.client.ClusterHealth;
import io.lograft.client.ClusterHealth.Observation;
import io.lograft.client.Operations.DamagedReplica;
import io.lograft.client.TopicDescription;
import io.lograft.model.Problem;
import io.lograft.model.TopicId;
import io.lograft.model.TopicPartition;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** One broker, which leads orders-0. Its metadata show nothing wrong. */
class ClusterFindingsTest {
    private static final TopicPartition ORDERS = new TopicPartition("orders", 0);
    private static final TopicDescription.Partition PARTITION = TopicDescriptionFixture.partition(
            0, 1, 1, 1, List.of(1), List.of(1), List.of(), -1, Optional.empty(), Optional.empty(), List.of());

    private final List<Observation> observations = new ArrayList<>();
    private final List<DamagedReplica> damaged = new ArrayList<>();

    private void observe(Problem kind, TopicPartition partition, String subject, long seconds, String cause) {
        observations.add(
                new Observation(kind, 1, Optional.ofNullable(partition), subject, Duration.ofSeconds(seconds), cause));
    }

    private ClusterFindings findings() {
        ClusterDescription.Broker broker =
                ClusterDescriptionFixture.broker(1, "host", 7400, false, 5, true, true, 1, 1, false, 0, 0);
        ClusterDescription cluster =
                ClusterDescriptionFixture.cluster("c", 1, 1, List.of(broker), 8, 9, List.of(1), 1, 1, 0, 0);
        return ClusterFindings.of(HealthSnapshot.basic(
                NOW,
                new ClusterHealth(cluster, Optional.empty(), Snapshots.NO_STORAGE, damaged, observations, Map.of()),
                List.of(new TopicDescription("orders", new TopicId(1, 2), List.of(PARTITION), Map.of(), false))));
    }

    private String state() {
        return ClusterJson.state(PARTITION, findings().ofPartition(ORDERS));
    }

    @ParameterizedTest
    @CsvSource({
        "WRITES_FAILING, 15",
        "READS_FAILING, 15",
        "GROUPS_FAILING, 15",
        "TRANSACTIONS_FAILING, 15",
        "QUEUES_FAILING, 15",
        "REQUESTS_FAILING, 15",
        "LEADER_NOT_SERVING, 15",
        "BROKER_SILENT, 15",
        "LIMIT_REFUSING, 15",
        "MIRROR_STALLED, 300",
        "RETENTION_BEHIND, 900",
        "COMPACTION_BEHIND, 3600"
    })
    void anObservationMakesTheClusterUnhealthyOnceItHasLasted(Problem kind, long seconds) {
        observe(kind, null, "something", seconds - 1, "");
        assertThat(findings().problems()).isEmpty();

        observe(kind, null, "something", seconds, "");
        assertThat(findings().since()).isEqualTo(Map.of(kind, NOW.minusSeconds(seconds)));
    }

    @Test
    void failingRequestsAreSummedUpByBrokerAndShownAtTheirPartitions() {
        observe(Problem.WRITES_FAILING, new TopicPartition("users", 3), "writes in transactions", 20, "");
        observe(Problem.WRITES_FAILING, ORDERS, "writes with acks=all", 40, "DISK_FULL: no room");

        assertThat(findings().sentences())
                .containsExactly("writes with acks=all are not served at broker 1 (orders-0, users-3) for 40 s:"
                        + " DISK_FULL: no room");
        assertThat(findings().ofPartition(ORDERS)).hasSize(1);
        assertThat(state()).isEqualTo("writes-failing");
    }

    @Test
    void aLostObjectShowsAtOnce() {
        observe(Problem.REMOTE_OBJECT_LOST, ORDERS, "reads at offset 7", 0, "no such key");

        assertThat(findings().sentences()).singleElement().asString().contains("offset 7", "orders-0", "no such key");
        assertThat(state()).isEqualTo("remote-object-lost");
    }

    @Test
    void damageIsInTheStateOfItsPartition() {
        assertThat(state()).isEqualTo("ok");
        damaged.add(new DamagedReplica(ORDERS, 1, 5, 8, true));

        assertThat(state()).isEqualTo("damaged");
        assertThat(findings().sentences()).singleElement().asString().contains("no intact copy");
        assertThat(findings().ofPartition(ORDERS)).singleElement().satisfies(finding -> {
            assertThat(finding.what()).startsWith("is damaged at its leader");
            assertThat(finding.endOffset()).isEqualTo(8);
        });
    }

    @Test
    void aLimitAffectsOnlyThePartitionsThatItsBrokerLeads() {
        observe(Problem.LIMIT_REFUSING, null, "heap", 20, "");

        assertThat(findings().affecting(ORDERS, 1))
                .extracting(Finding::what)
                .containsExactly("the limit heap keeps refusing clients at broker 1");
        assertThat(findings().affecting(ORDERS, 2)).isEmpty();
    }

    @Test
    void aFileThatDiffersIsANoteWithAdvice() {
        observe(Problem.FILES_DIFFER, null, "settings", 0, "its file has flush.mode=os");

        assertThat(findings().problems()).isEmpty();
        assertThat(findings().notes().getFirst().sentence())
                .startsWith("broker 1: its file has flush.mode=os (make the files equal");
    }

    @Test
    void whatWaitsForAnOperatorIsOneNoteHoweverManyBrokersReportIt() {
        for (int broker = 1; broker <= 2; broker++) {
            observe(Problem.STREAMS_WAITING, null, "sum-totals-changelog", 0, "");
            observe(Problem.STREAMS_WAITING, null, "count-totals-changelog", 0, "");
            observe(Problem.SCHEMA_IDS_PAUSED, null, "", 0, "");
        }

        assertThat(findings().problems()).isEmpty();
        assertThat(findings().notes())
                .extracting(Finding::sentence)
                .satisfiesExactly(
                        streams -> assertThat(streams)
                                .contains("(count-totals-changelog, sum-totals-changelog)", "lograft group release"),
                        ids -> assertThat(ids).contains("lograft schema config --mode READWRITE"));
    }

    @Test
    void aSlowScrubAndAMirrorThatCatchesUpAreOnlyNotes() {
        observe(Problem.SCRUB_BEHIND, null, "the scrub of /data", 7_200, "");
        observe(Problem.MIRROR_BEHIND, ORDERS, "mirror east", 600, "");

        assertThat(findings().problems()).isEmpty();
        assertThat(findings().notes())
                .extracting(Finding::what)
                .containsExactly(
                        "mirror east is 10 min behind at broker 1 (orders-0)",
                        "the scrub of /data is 2 h behind at broker 1");
        assertThat(state()).isEqualTo("ok");
    }
}
