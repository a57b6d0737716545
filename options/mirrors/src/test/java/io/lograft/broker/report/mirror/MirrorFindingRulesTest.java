package io.lograft.broker.report.mirror;

import static io.lograft.broker.report.ObservedCluster.ORDERS;
import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.broker.report.Finding;
import io.lograft.broker.report.ObservedCluster;
import io.lograft.model.Problem;
import java.util.Map;
import org.junit.jupiter.api.Test;

class MirrorFindingRulesTest {
    private final ObservedCluster cluster = new ObservedCluster(new MirrorFindingRules());

    @Test
    void aStalledMirrorMakesTheClusterUnhealthyAfterFiveMinutes() {
        cluster.observe(Problem.MIRROR_STALLED, null, "something", 299, "");
        assertThat(cluster.findings().problems()).isEmpty();

        cluster.observe(Problem.MIRROR_STALLED, null, "something", 300, "");
        assertThat(cluster.findings().since())
                .isEqualTo(
                        Map.of(Problem.MIRROR_STALLED, cluster.findings().now().minusSeconds(300)));
    }

    @Test
    void aFailedMirrorShowsAtOnceEvenToAUserWhoMayNotSeeItsName() {
        cluster.observe(Problem.MIRROR_FAILED, ORDERS, "", 0, "");

        assertThat(cluster.findings().problems())
                .extracting(Finding::sentence)
                .containsExactly("its mirror has failed at broker 1 (orders-0) (run \"lograft mirror describe\")");
        assertThat(cluster.state()).isEqualTo("mirror-failed");
    }

    @Test
    void aMirrorThatCatchesUpIsOnlyANoteAmongThoseOfTheCore() {
        cluster.observe(Problem.SCRUB_BEHIND, null, "the scrub of /data", 7_200, "");
        cluster.observe(Problem.MIRROR_BEHIND, ORDERS, "mirror east", 600, "");

        assertThat(cluster.findings().problems()).isEmpty();
        assertThat(cluster.findings().notes())
                .extracting(Finding::what)
                .containsExactly(
                        "mirror east is 10 min behind at broker 1 (orders-0)",
                        "the scrub of /data is 2 h behind at broker 1");
        assertThat(cluster.state()).isEqualTo("ok");
    }
}
