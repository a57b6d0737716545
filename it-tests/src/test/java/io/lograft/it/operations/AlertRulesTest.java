package io.lograft.it.operations;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.it.fixtures.Operator;
import io.lograft.it.fixtures.Shell;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Prometheus's own tool runs the shipped alerts over series that are made up. {@link PlantedTroublesTest} has real ones. */
@Tag("operations")
@Tag("prometheus")
class AlertRulesTest {
    @Test
    void alertsWaitAsLongAsTheyShould() throws Exception {
        assertThat(Shell.inRoot()
                        .run(Operator.WAIT, "promtool", "test", "rules", "it-tests/src/test/prometheus/rules-test.yml")
                        .orFail())
                .contains("SUCCESS");
    }
}
