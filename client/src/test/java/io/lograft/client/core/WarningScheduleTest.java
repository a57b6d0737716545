package io.lograft.client.core;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class WarningScheduleTest {
    private final WarningSchedule troubles = new WarningSchedule();

    @Test
    void whatLastsIsToldOnceAndThenRarely() {
        assertThat(at(0, "a")).isEmpty();
        assertThat(at(WarningSchedule.LASTING_MS, "a", "b")).containsExactly("a");
        assertThat(at(2 * WarningSchedule.LASTING_MS, "a", "b")).containsExactly("b");
        assertThat(at(WarningSchedule.REPEAT_INTERVAL_MS, "a", "b")).isEmpty();
        assertThat(at(WarningSchedule.LASTING_MS + WarningSchedule.REPEAT_INTERVAL_MS, "a", "b"))
                .containsExactly("a");
    }

    @Test
    void whatWasOverInBetweenBeginsAgain() {
        at(0, "a");
        at(WarningSchedule.LASTING_MS - 1);

        assertThat(at(WarningSchedule.LASTING_MS, "a")).isEmpty();
    }

    private List<String> at(long nowMs, String... wrong) {
        Map<String, String> bySubject = new TreeMap<>();
        for (String trouble : wrong) {
            bySubject.put("about " + trouble, trouble);
        }
        return troubles.dueWarnings(bySubject, nowMs);
    }
}
