package io.lograft.broker.report.schema;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.broker.report.Finding;
import io.lograft.broker.report.ObservedCluster;
import io.lograft.model.Problem;
import org.junit.jupiter.api.Test;

class SchemaFindingRulesTest {
    @Test
    void pausedIdsAreOneNoteAfterThoseOfTheCoreHoweverManyBrokersReportThem() {
        ObservedCluster cluster = new ObservedCluster(new SchemaFindingRules());
        assertThat(cluster.findings().notes()).isEmpty();
        for (int broker = 1; broker <= 2; broker++) {
            cluster.observe(Problem.SCHEMA_IDS_PAUSED, null, "", 0, "");
            cluster.observe(Problem.STREAMS_WAITING, null, "sum-totals-changelog", 0, "");
        }

        assertThat(cluster.findings().problems()).isEmpty();
        assertThat(cluster.findings().notes())
                .extracting(Finding::sentence)
                .satisfiesExactly(
                        streams -> assertThat(streams).contains("lograft group release"),
                        ids -> assertThat(ids).contains("lograft schema config --mode READWRITE"));
    }
}
