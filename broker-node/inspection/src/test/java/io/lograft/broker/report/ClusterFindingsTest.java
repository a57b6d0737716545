package io.lograft.broker.report;

import static io.lograft.broker.report.ObservedCluster.ORDERS;
import static io.lograft.broker.report.Snapshots.NOW;
import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.client.Operations.DamagedReplica;
import io.lograft.model.Problem;
import io.lograft.model.TopicPartition;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ClusterFindingsTest {
    private final ObservedCluster cluster = new ObservedCluster();

    @ParameterizedTest
    @CsvSource({
        "WRITES_FAILING, 15",
        "READS_FAILING, 15",
        "GROUPS_FAILING, 15",
        "TRANSACTIONS_FAILING, 15",
        "REQUESTS_FAILING, 15",
        "LEADER_NOT_SERVING, 15",
        "BROKER_SILENT, 15",
        "LIMIT_REFUSING, 15",
        "RETENTION_BEHIND, 900",
        "COMPACTION_BEHIND, 3600"
    })
    void anObservationMakesTheClusterUnhealthyOnceItHasLasted(Problem kind, long seconds) {
        cluster.observe(kind, null, "something", seconds - 1, "");
        assertThat(cluster.findings().problems()).isEmpty();

        cluster.observe(kind, null, "something", seconds, "");
        assertThat(cluster.findings().since()).isEqualTo(Map.of(kind, NOW.minusSeconds(seconds)));
    }

    @Test
    void failingRequestsAreSummedUpByBrokerAndShownAtTheirPartitions() {
        cluster.observe(Problem.WRITES_FAILING, new TopicPartition("users", 3), "writes in transactions", 20, "");
        cluster.observe(Problem.WRITES_FAILING, ORDERS, "writes with acks=all", 40, "DISK_FULL: no room");

        assertThat(cluster.findings().sentences())
                .containsExactly("writes with acks=all are not served at broker 1 (orders-0, users-3) for 40 s:"
                        + " DISK_FULL: no room");
        assertThat(cluster.findings().ofPartition(ORDERS)).hasSize(1);
        assertThat(cluster.state()).isEqualTo("writes-failing");
    }

    @Test
    void aLostObjectShowsAtOnce() {
        cluster.observe(Problem.REMOTE_OBJECT_LOST, ORDERS, "reads at offset 7", 0, "no such key");

        assertThat(cluster.findings().sentences())
                .singleElement()
                .asString()
                .contains("offset 7", "orders-0", "no such key");
        assertThat(cluster.state()).isEqualTo("remote-object-lost");
    }

    @Test
    void damageIsInTheStateOfItsPartition() {
        assertThat(cluster.state()).isEqualTo("ok");
        cluster.damage(new DamagedReplica(ORDERS, 1, 5, 8, true));

        assertThat(cluster.state()).isEqualTo("damaged");
        assertThat(cluster.findings().sentences()).singleElement().asString().contains("no intact copy");
        assertThat(cluster.findings().ofPartition(ORDERS)).singleElement().satisfies(finding -> {
            assertThat(finding.what()).startsWith("is damaged at its leader");
            assertThat(finding.endOffset()).isEqualTo(8);
        });
    }

    @Test
    void aLimitAffectsOnlyThePartitionsThatItsBrokerLeads() {
        cluster.observe(Problem.LIMIT_REFUSING, null, "heap", 20, "");

        assertThat(cluster.findings().affecting(ORDERS, 1))
                .extracting(Finding::what)
                .containsExactly("the limit heap keeps refusing clients at broker 1");
        assertThat(cluster.findings().affecting(ORDERS, 2)).isEmpty();
    }

    @Test
    void aFileThatDiffersIsANoteWithAdvice() {
        cluster.observe(Problem.FILES_DIFFER, null, "settings", 0, "its file has flush.mode=os");

        assertThat(cluster.findings().problems()).isEmpty();
        assertThat(cluster.findings().notes().getFirst().sentence())
                .startsWith("broker 1: its file has flush.mode=os (make the files equal");
    }

    @Test
    void whatWaitsForAnOperatorIsOneNoteHoweverManyBrokersReportIt() {
        for (int broker = 1; broker <= 2; broker++) {
            cluster.observe(Problem.STREAMS_WAITING, null, "sum-totals-changelog", 0, "");
            cluster.observe(Problem.STREAMS_WAITING, null, "count-totals-changelog", 0, "");
        }

        assertThat(cluster.findings().problems()).isEmpty();
        assertThat(cluster.findings().notes())
                .extracting(Finding::sentence)
                .satisfiesExactly(streams -> assertThat(streams)
                        .contains("(count-totals-changelog, sum-totals-changelog)", "lograft group release"));
    }

    @Test
    void aSlowScrubIsOnlyANote() {
        cluster.observe(Problem.SCRUB_BEHIND, null, "the scrub of /data", 7_200, "");

        assertThat(cluster.findings().problems()).isEmpty();
        assertThat(cluster.findings().notes())
                .extracting(Finding::what)
                .containsExactly("the scrub of /data is 2 h behind at broker 1");
        assertThat(cluster.state()).isEqualTo("ok");
    }
}
