package io.lograft.metadata.setting;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

final class StreamsChangelogsTest {
    @Test
    void theNotesNameEachGroupThatAChangelogMakesWait() {
        List<String> notes = StreamsChangelogs.notes(
                List.of("orders-v2-store-changelog", "young-store-changelog"), List.of("orders", "orders-v2", "mail"));

        assertThat(notes)
                .map(note -> note.substring(note.indexOf("lograft group release ")))
                .containsExactly(
                        "lograft group release APPLICATION-ID",
                        "lograft group release orders",
                        "lograft group release orders-v2");
    }

    @Test
    void theLocalStoresAreDeletedBeforeAResetOrARelease() {
        assertThat(StreamsChangelogs.notes(List.of("count-totals-changelog"), List.of("count")))
                .singleElement()
                .asString()
                .containsSubsequence("top it", "delete its state directories", "reset", "group release count");
    }
}
