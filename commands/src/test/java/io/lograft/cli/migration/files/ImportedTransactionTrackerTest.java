package io.lograft.cli.migration.files;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Set;
import org.junit.jupiter.api.Test;

/** Which batches of transactions count. */
class ImportedTransactionTrackerTest {

    @Test
    void theMarkerBehindABatchDecides() {
        ImportedTransactionTracker fates = new ImportedTransactionTracker();
        fates.onBatch(1, 0, 10);
        fates.onBatch(2, 1, 10);
        fates.onBatch(1, 2, 10);
        fates.onMarker(1, 3, false);
        fates.onMarker(2, 4, true);
        fates.onBatch(1, 5, 10);
        fates.onMarker(1, 6, true);
        fates.finish(Set.of());
        assertThat(fates.isAborted(1, 0)).isTrue();
        assertThat(fates.isAborted(2, 1)).isFalse();
        assertThat(fates.isAborted(1, 2)).isTrue();
        assertThat(fates.isAborted(1, 5)).isFalse();
        assertThat(fates.abortedRecordCount()).isEqualTo(20);
    }

    @Test
    void aTransactionWithoutAMarkerIsAbortedUnlessItsCommitWasDecided() {
        ImportedTransactionTracker fates = new ImportedTransactionTracker();
        fates.onBatch(1, 0, 10);
        fates.onBatch(2, 1, 10);
        fates.finish(Set.of(2L));
        assertThat(fates.isAborted(1, 0)).isTrue();
        assertThat(fates.isAborted(2, 1)).isFalse();
    }
}
