package io.lograft.cli.remote;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.client.StorageStatus;
import io.lograft.model.TopicId;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

final class RemoteStorageTableFormatterTest {
    private static final Instant NOW = Instant.parse("2027-01-05T12:00:00Z");
    private static final Optional<Instant> TOMORROW = Optional.of(NOW.plus(Duration.ofDays(1)));
    private static final TopicId ID = new TopicId(1, 2);

    @Test
    void aTopicThatWasJustDeletedGetsOnlyTheAdviceToRestoreIt() {
        assertThat(notes(Duration.ofSeconds(4), TOMORROW))
                .singleElement()
                .asString()
                .endsWith("lograft topic restore orders --id " + ID)
                .doesNotContain("purge");
    }

    @Test
    void anOverdueUploadNamesThePurgeWithItsConsequence() {
        List<String> notes = notes(Duration.ofHours(1), TOMORROW);

        assertThat(notes).hasSize(2);
        assertThat(notes.getFirst()).contains("topic restore");
        assertThat(notes.getLast()).endsWith("deletes all its records for good: lograft topic purge orders --id " + ID);
    }

    @Test
    void aPurgedTopicGetsNoAdvice() {
        assertThat(notes(Duration.ofHours(1), Optional.empty()))
                .singleElement()
                .asString()
                .doesNotContain("lograft");
    }

    private static List<String> notes(Duration age, Optional<Instant> restorableUntil) {
        var deleted =
                new StorageStatus.DeletedTopic("orders", ID, 1, 0, NOW.minus(age), restorableUntil, List.of(1, 2));
        var status = new StorageStatus(true, List.of(), List.of(), List.of(), List.of(deleted));
        return new RemoteStorageTableFormatter(status, NOW).waitingLogs();
    }
}
