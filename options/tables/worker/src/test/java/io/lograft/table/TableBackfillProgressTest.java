package io.lograft.table;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.table.TableBackfillProgress.Backlog;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

class TableBackfillProgressTest {
    private final ByteArrayOutputStream printed = new ByteArrayOutputStream();
    private long nowNs;
    private final TableBackfillProgress progress =
            new TableBackfillProgress(new PrintStream(printed, true, UTF_8), () -> nowNs);

    @Test
    void aBackfillIsCompleteOnlyOnceItIsCommitted() {
        progress.show(List.of(new Backlog(10, 6, false)));
        progress.show(List.of(new Backlog(10, 0, false)));
        assertThat(lines()).containsExactly("backfill: 4 of 10 records (40 %)");

        progress.show(List.of(new Backlog(10, 0, true)));
        progress.show(List.of(new Backlog(10, 0, true)));
        assertThat(lines()).containsExactly("backfill: 4 of 10 records (40 %)", "backfill: 10 of 10 records (100 %)");
    }

    @Test
    void aTableThatFailsBeforeItsFirstReadKeepsTheBackfillIncomplete() {
        Backlog failed = new Backlog(0, 0, false);
        progress.show(List.of(new Backlog(10, 6, false), failed));
        progress.show(List.of(new Backlog(10, 0, true), failed));

        assertThat(lines()).containsExactly("backfill: 4 of 10 records (40 %)");
    }

    @Test
    void recordsThatAreReadAgainDoNotLowerTheProgress() {
        for (int unread : new int[] {49, 39, 76, 88, 30}) {
            showLater(new Backlog(100, unread, false));
        }

        assertThat(lines())
                .containsExactly(
                        "backfill: 51 of 100 records (51 %)",
                        "backfill: 61 of 100 records (61 %)",
                        "backfill: 61 of 100 records (61 %)",
                        "backfill: 61 of 100 records (61 %)",
                        "backfill: 70 of 100 records (70 %)");
    }

    @Test
    void aTableThatBeginsLateDoesNotLowerThePercentage() {
        showLater(new Backlog(10, 5, false), new Backlog(0, 0, false));
        showLater(new Backlog(10, 5, false), new Backlog(90, 80, false));
        showLater(new Backlog(10, 0, true), new Backlog(90, 40, false));

        assertThat(lines())
                .containsExactly(
                        "backfill: 5 of 10 records (50 %)",
                        "backfill: 15 of 100 records", "backfill: 60 of 100 records (60 %)");
    }

    @Test
    void theRecordsOfATableThatMovesToAnotherWorkerNoLongerCount() {
        showLater(new Backlog(10, 9, false), new Backlog(90, 1, false));
        showLater(new Backlog(10, 8, false));

        assertThat(lines()).containsExactly("backfill: 90 of 100 records (90 %)", "backfill: 2 of 10 records");
    }

    private void showLater(Backlog... tables) {
        nowNs += Duration.ofSeconds(5).toNanos();
        progress.show(List.of(tables));
    }

    private List<String> lines() {
        return printed.toString(UTF_8).lines().toList();
    }
}
