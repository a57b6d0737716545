package io.lograft.cli.migration.files;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Set;
import org.junit.jupiter.api.Test;

/** Which batches of transactions count. */
class TransactionOutcomesTest {

    @Test
    void theMarkerBehindABatchDecides() {
        TransactionOutcomes fates = new TransactionOutcomes();
        fates.batch(1, 0, 10);
        fates.batch(2, 1, 10);
        fates.batch(1, 2, 10);
        fates.ended(1, 3, false);
        fates.ended(2, 4, true);
        fates.batch(1, 5, 10);
        fates.ended(1, 6, true);
        fates.finish(Set.of());
        assertThat(fates.isAborted(1, 0)).isTrue();
        assertThat(fates.isAborted(2, 1)).isFalse();
        assertThat(fates.isAborted(1, 2)).isTrue();
        assertThat(fates.isAborted(1, 5)).isFalse();
        assertThat(fates.abortedRecordCount()).isEqualTo(20);
    }

    @Test
    void whatNoMarkerEndsIsAbortedUnlessItWasToBeCommitted() {
        TransactionOutcomes fates = new TransactionOutcomes();
        fates.batch(1, 0, 10);
        fates.batch(2, 1, 10);
        fates.finish(Set.of(2L));
        assertThat(fates.isAborted(1, 0)).isTrue();
        assertThat(fates.isAborted(2, 1)).isFalse();
    }
}
