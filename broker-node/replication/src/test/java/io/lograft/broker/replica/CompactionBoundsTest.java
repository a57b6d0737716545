package io.lograft.broker.replica;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/** When compaction or a repair at the leader ends a follower's session. */
class CompactionBoundsTest {
    /** The follower started over while tombstones were gone below 10, and the log was compacted below 50. */
    private static final CompactionBounds BOUNDS = new CompactionBounds(50, 10, 50);

    @Test
    void aRemovedTombstoneIsMissedOnlyIfItIsNeededAndWasNotSent() {
        assertThat(BOUNDS.mayMissTombstone(20, 50)).isFalse();
        assertThat(BOUNDS.mayMissTombstone(20, 51)).isTrue();
        assertThat(BOUNDS.mayMissTombstone(51, 51)).isFalse();
    }

    @Test
    void aMarkerThatIsRemovedDuringTheSessionIsMissedEvenInTheCompactedPart() {
        assertThat(BOUNDS.mayMissMarker(5, 10)).isFalse();
        assertThat(BOUNDS.mayMissMarker(5, 11)).isTrue();
        assertThat(BOUNDS.mayMissMarker(11, 11)).isFalse();
    }

    @Test
    void supersededRecordsMatterOnlyInTheUnsentPartThatWasCompacted() {
        assertThat(BOUNDS.mayGetSupersededRecords(20, 50)).isFalse();
        assertThat(BOUNDS.mayGetSupersededRecords(20, 49)).isTrue();
        assertThat(BOUNDS.mayGetSupersededRecords(50, 0)).isFalse();
    }
}
