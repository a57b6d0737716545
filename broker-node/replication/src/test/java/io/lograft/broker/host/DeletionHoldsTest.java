package io.lograft.broker.host;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.broker.log.config.CleanupConfig;
import io.lograft.model.Deletion;
import io.lograft.model.DeletionGate;
import io.lograft.model.DeletionHold;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Each hold delays the deletions that its row names. */
final class DeletionHoldsTest {
    @ParameterizedTest
    @CsvSource({
        "PAUSE, BY_AGE BY_SIZE COMPACTION TOMBSTONES OBJECTS ABANDONED_OBJECTS BACKUPS UNUSED_LOGS GROUP_STATE",
        "UNREAD, BY_AGE TOMBSTONES",
        "MIRROR, BY_AGE BY_SIZE",
        "QUEUE, BY_AGE BY_SIZE",
        "UPLOAD, BY_AGE BY_SIZE",
        "RESTORE_POINT, OBJECTS",
        "TIER, TOMBSTONES",
        "REPLICAS, TOMBSTONES",
        "DELETED_TOPIC, BY_AGE BY_SIZE"
    })
    void aHoldDelaysOnlyItsOwnDeletions(DeletionHold.Reason reason, String delayed) {
        DeletionGate gate = DeletionGate.OPEN.with(reason, 9, 0).with(reason, 7, 0);

        for (Deletion deletion : Deletion.values()) {
            assertThat(gate.heldFrom(deletion))
                    .as(deletion.name())
                    .isEqualTo(delayed.contains(deletion.name()) ? 7 : Long.MAX_VALUE);
        }
    }

    @Test
    void aTierKeepsTombstonesHoweverOldTheyAre() {
        assertThat(CleanupConfig.DEFAULTS.passedHorizonMs(5_000)).isEqualTo(5_000);
        assertThat(CleanupConfig.DEFAULTS.heldBy(DeletionHold.Reason.TIER).passedHorizonMs(5_000))
                .isEqualTo(Long.MIN_VALUE);
    }

    @Test
    void aHoldSaysWhatItKeepsAndWhenItEnds() {
        assertThat(new DeletionHold(DeletionHold.Reason.UNREAD, 12, 86_400_500).describe())
                .isEqualTo(
                        "keeps the records from offset 12, because its groups and queues have not read them since its restore;"
                                + " that ends when they are read, and at the latest at 1970-01-02T00:00:00Z");
    }
}
