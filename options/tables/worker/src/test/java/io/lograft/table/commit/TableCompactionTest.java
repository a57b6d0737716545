package io.lograft.table.commit;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.cli.table.IcebergTableKind;
import io.lograft.model.OffsetGaps;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** A table notices that compaction has overtaken it. The topic has 1,000 records, and keeps its tombstones for a day. */
class TableCompactionTest {
    private static final TableSourceTopicId ORIGIN = new TableSourceTopicId("c", "t");
    private static final long HOUR_MS = 3_600_000;

    private TableCommitCore core = new TableCommitCore(Optional.empty(), false);
    private IcebergCommittedOffsets stored = IcebergCommittedOffsets.ofNewTable(ORIGIN, IcebergTableKind.UPSERT);

    private static TableSourceTopicState topic(int hour, long cleanedTo, long goneBelow) {
        return new TableSourceTopicState(
                ORIGIN,
                1,
                Map.of(0, new TableSourceTopicState.Log(0, 1_000, 1_000, OffsetGaps.NONE, -1)),
                new TableSourceCompaction(
                        (100 + hour) * HOUR_MS,
                        cleanedTo == 0
                                ? Map.of()
                                : Map.of(0, new TableSourceCompaction.Log(cleanedTo, goneBelow, 24 * HOUR_MS))));
    }

    /** Reads and commits up to the offset, and returns the notes. */
    private List<String> readTo(long offset, TableSourceTopicState topic) {
        assertThat(core.begin(stored, topic)).isInstanceOf(TableCommitCore.ReadFrom.class);
        core.reached(Map.of(0, new TableSourceOffset(offset, 0)));
        core.compacted(topic.compaction());
        TableCommitOffsets commit = core.end(Optional.of(ORIGIN)).orElseThrow();
        stored = IcebergCommittedOffsets.decode(commit.to().encoded());
        return commit.notes();
    }

    @Test
    void aMissedTombstoneStopsATableWithUpsertsUntilTheGapIsAccepted() {
        readTo(100, topic(0, 0, 0));

        assertThat(core.begin(stored, topic(30, 500, 101)))
                .isInstanceOfSatisfying(
                        TableCommitCore.Stop.class,
                        stop -> assertThat(stop.reason())
                                .contains("offsets 100 to 100 of partition 0", "--accept-gap"));

        core = new TableCommitCore(Optional.empty(), true);
        assertThat(readTo(200, topic(30, 500, 400))).singleElement().asString().contains("tombstones", "100 to 399");
        core = new TableCommitCore(Optional.empty(), false);
        assertThat(readTo(300, topic(31, 500, 400))).isEmpty();
    }

    @Test
    void otherCompactedRecordsAndTombstonesThatItHasReadDoNotStopIt() {
        readTo(100, topic(0, 0, 0));

        assertThat(readTo(200, topic(30, 500, 100))).isEmpty();
    }

    @Test
    void aNewTableStopsOnlyForTombstonesThatGoAfterItsFirstDay() {
        readTo(100, topic(0, 900, 500));
        readTo(200, topic(23, 900, 600));
        assertThat(readTo(300, topic(30, 900, 600))).isEmpty();

        assertThat(core.begin(stored, topic(31, 900, 700))).isInstanceOf(TableCommitCore.Stop.class);
    }

    @Test
    void aRoundThatIsOvertakenWhileItReadsCommitsNothing() {
        readTo(100, topic(0, 0, 0));
        core.begin(stored, topic(30, 500, 0));
        core.reached(Map.of(0, new TableSourceOffset(1_000, 0)));
        core.compacted(topic(30, 500, 400).compaction());

        assertThat(core.end(Optional.of(ORIGIN))).isEmpty();
    }

    @Test
    void aTableWithoutUpsertsNotesEachGapOnce() {
        stored = IcebergCommittedOffsets.ofNewTable(ORIGIN, IcebergTableKind.APPEND);
        assertThat(readTo(100, topic(0, 300, 0))).isEmpty();

        assertThat(readTo(200, topic(1, 500, 0))).singleElement().asString().contains("records", "300 to 499");
        assertThat(readTo(600, topic(2, 500, 0))).isEmpty();
        assertThat(stored.compaction()).isEqualTo(TableCompactionState.NONE);
    }
}
