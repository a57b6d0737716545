package io.lograft.broker.console;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.broker.budget.Tenant;
import java.time.Duration;
import org.junit.jupiter.api.Test;

final class ConsoleConcurrencyLimiterTest {
    @Test
    void oneUserLeavesATurnForAnother() {
        ConsoleConcurrencyLimiter turns = ConsoleConcurrencyLimiter.fourAtATime(Duration.ZERO);
        assertThat(atOnce(turns, "aaaa")).isEqualTo("aaa-");
        assertThat(atOnce(turns, "aaaabc")).isEqualTo("aaa-b-");
    }

    @Test
    void aRequestThatHasGivenUpKeepsNoTurn() {
        ConsoleConcurrencyLimiter turns = ConsoleConcurrencyLimiter.oneAtATime(Duration.ZERO);
        assertThat(atOnce(turns, "aab")).isEqualTo("a--");
        assertThat(atOnce(turns, "ba")).isEqualTo("b-");
    }

    /** Each letter is a user's request, which lasts until the later ones are over. A refused one becomes a dash. */
    private static String atOnce(ConsoleConcurrencyLimiter turns, String users) {
        if (users.isEmpty()) {
            return "";
        }
        String user = users.substring(0, 1);
        return turns.run(new Tenant(user), () -> user + atOnce(turns, users.substring(1)))
                .orElseGet(() -> "-" + atOnce(turns, users.substring(1)));
    }
}
