package io.lograft.broker.report;

import static io.lograft.broker.report.FindingHistory.ANNOUNCED_AFTER_MS;
import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.model.Problem;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class FindingHistoryTest {
    private final FindingHistory history = new FindingHistory();

    private static List<Finding> down(Integer... brokers) {
        return List.of(Finding.ofBrokers(Problem.BROKER_NOT_LIVE, List.of(brokers), List.of(brokers) + " down"));
    }

    @Test
    void aShortProblemHasAnAgeButMakesNoEvent() {
        assertThat(history.update(down(2), 1_000)).isEmpty();
        assertThat(history.update(down(2), 3_000)).isEmpty();
        assertThat(history.sinceMs()).isEqualTo(Map.of(Problem.BROKER_NOT_LIVE, 1_000L));

        assertThat(history.update(List.of(), 4_000)).isEmpty();
        assertThat(history.sinceMs()).isEmpty();
    }

    @Test
    void aLastingProblemIsAnnouncedOnceForEachBrokerAndResolvedWithTheLast() {
        history.update(down(2), 0);
        assertThat(history.update(down(2), ANNOUNCED_AFTER_MS)).containsExactly("problem: [2] down");
        assertThat(history.update(down(2, 3), 2 * ANNOUNCED_AFTER_MS)).isEmpty();
        assertThat(history.update(down(2, 3), 3 * ANNOUNCED_AFTER_MS)).containsExactly("problem: [2, 3] down");
        assertThat(history.update(down(3), 4 * ANNOUNCED_AFTER_MS)).isEmpty();
        assertThat(history.update(List.of(), 5 * ANNOUNCED_AFTER_MS)).containsExactly("resolved: [2, 3] down");
    }
}
