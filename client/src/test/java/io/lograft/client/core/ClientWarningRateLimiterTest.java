package io.lograft.client.core;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class ClientWarningRateLimiterTest {
    private final ClientWarningRateLimiter troubles = new ClientWarningRateLimiter();

    @Test
    void aLastingProblemIsReportedOnceAndThenRarely() {
        assertThat(at(0, "a")).isEmpty();
        assertThat(at(ClientWarningRateLimiter.LASTING_MS, "a", "b")).containsExactly("a");
        assertThat(at(2 * ClientWarningRateLimiter.LASTING_MS, "a", "b")).containsExactly("b");
        assertThat(at(ClientWarningRateLimiter.REPEAT_INTERVAL_MS, "a", "b")).isEmpty();
        assertThat(at(ClientWarningRateLimiter.LASTING_MS + ClientWarningRateLimiter.REPEAT_INTERVAL_MS, "a", "b"))
                .containsExactly("a");
    }

    @Test
    void aProblemThatEndedInBetweenRestartsItsDelay() {
        at(0, "a");
        at(ClientWarningRateLimiter.LASTING_MS - 1);

        assertThat(at(ClientWarningRateLimiter.LASTING_MS, "a")).isEmpty();
    }

    private List<String> at(long nowMs, String... wrong) {
        Map<String, String> bySubject = new TreeMap<>();
        for (String trouble : wrong) {
            bySubject.put("about " + trouble, trouble);
        }
        return troubles.dueWarnings(bySubject, nowMs);
    }
}
