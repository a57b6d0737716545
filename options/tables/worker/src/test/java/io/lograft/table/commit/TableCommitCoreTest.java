package io.lograft.table.commit;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.cli.table.IcebergExportParameters.Adoption;
import io.lograft.cli.table.IcebergTableKind;
import io.lograft.model.OffsetGaps;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class TableCommitCoreTest {
    private static final TableSourceTopicId ORIGIN = new TableSourceTopicId("c", "t");
    private static final TableSourceOffset MARK = new TableSourceOffset(150, 3);
    private static final IcebergCommittedOffsets STORED =
            IcebergCommittedOffsets.ofOneTopic(ORIGIN, Map.of(0, MARK), 2);

    private final TableCommitCore core = new TableCommitCore(Optional.empty(), false);

    private static TableSourceTopicState.Log from(long start) {
        return new TableSourceTopicState.Log(start, start + 500, start + 500, OffsetGaps.NONE, -1);
    }

    private static TableSourceTopicState topic(TableSourceTopicId origin, TableSourceTopicState.Log log) {
        return new TableSourceTopicState(origin, 1, Map.of(0, log), TableSourceCompaction.NONE);
    }

    private static TableCommitCore.Start at(TableSourceOffset mark) {
        return new TableCommitCore.ReadFrom(Map.of(0, mark));
    }

    @Test
    void theStoredFormIsFixed() {
        String text = "{'version':2,'cluster':'c','topic':'t','errorRows':2,'offsets':'150:3 98  0:-1 7:0'}"
                .replace('\'', '"');
        IcebergCommittedOffsets position = IcebergCommittedOffsets.ofOneTopic(
                ORIGIN,
                Map.of(
                        0,
                        MARK,
                        1,
                        new TableSourceOffset(98, 3),
                        3,
                        TableSourceOffset.at(0),
                        4,
                        new TableSourceOffset(7, 0)),
                2);

        assertThat(position.encoded()).isEqualTo(text);
        assertThat(IcebergCommittedOffsets.decode(text)).isEqualTo(position);
    }

    @Test
    void theStoredFormOfTheFirstReleaseIsRead() {
        String text =
                "{'version':1,'cluster':'c','topic':'t','errorRows':2,'offsets':{'0':[150,3]},'former':{'u':{'0':[9,-1]}}}"
                        .replace('\'', '"');

        assertThat(IcebergCommittedOffsets.decode(text))
                .isEqualTo(new IcebergCommittedOffsets(
                        ORIGIN,
                        STORED.marks(),
                        2,
                        Map.of("u", Map.of(0, TableSourceOffset.at(9))),
                        0,
                        -1,
                        Optional.empty(),
                        TableCompactionState.NONE));
    }

    @Test
    void aTableWithUpsertsHasAVersionThatEarlierWorkersRefuse() {
        String text = ("{'version':3,'cluster':'c','topic':'t','errorRows':2,'offsets':'150:3',"
                        + "'upsert':{'rows':5,'key':'(id number)','keyType':'Key','table':'shop.orders',"
                        + "'otherTables':true,'truncation':[1,9]}}")
                .replace('\'', '"');
        IcebergCommittedOffsets position = STORED.with(new UpsertTableState(
                5,
                new UpsertSource("(id number)", "Key", "shop.orders", true),
                Optional.of(new ChangeOrder(1, 9)),
                Optional.empty()));

        assertThat(position.encoded()).isEqualTo(text);
        assertThat(IcebergCommittedOffsets.decode(text)).isEqualTo(position);
    }

    @Test
    void aNewTableBeginsAtTheFirstRecordsOnceAllAreKnown() {
        IcebergCommittedOffsets empty = IcebergCommittedOffsets.ofNewTable(ORIGIN, IcebergTableKind.APPEND);

        assertThat(core.begin(empty, topic(ORIGIN, from(40)))).isEqualTo(at(TableSourceOffset.at(40)));
        assertThat(core.begin(
                        empty, new TableSourceTopicState(ORIGIN, 2, Map.of(0, from(40)), TableSourceCompaction.NONE)))
                .isEqualTo(new TableCommitCore.Wait("partition 1 has no leader"));
    }

    @Test
    void anIdleRoundCommitsNothing() {
        core.begin(STORED, topic(ORIGIN, from(0)));
        core.reached(Map.of(0, MARK));

        assertThat(core.end(Optional.of(ORIGIN))).isEmpty();
    }

    @Test
    void afterALossThePositionStaysUntilANewRecordComes() {
        core.begin(STORED, topic(ORIGIN, from(0)));
        core.reached(Map.of(0, core.diverged(0, 100)));
        assertThat(core.end(Optional.of(ORIGIN))).isEmpty();

        core.reached(Map.of(0, new TableSourceOffset(101, 4)));
        TableCommitOffsets commit = core.end(Optional.of(ORIGIN)).orElseThrow();

        assertThat(commit.to().marks()).containsEntry(0, new TableSourceOffset(101, 4));
        assertThat(commit.notes()).containsExactly("partition 0 lost offsets 100 to 149, whose rows stay in the table");
    }

    @Test
    void deletedRecordsStopTheTableUntilTheGapIsAccepted() {
        TableSourceTopicState topic =
                new TableSourceTopicState(ORIGIN, 2, Map.of(0, from(200), 1, from(7)), TableSourceCompaction.NONE);
        assertThat(((TableCommitCore.Stop) core.begin(STORED, topic)).reason())
                .contains("offsets 150 to 199 of partition 0, offsets 0 to 6 of partition 1", "--accept-gap");

        TableCommitCore accepting = new TableCommitCore(Optional.empty(), true);
        assertThat(accepting.begin(STORED, topic))
                .isEqualTo(
                        new TableCommitCore.ReadFrom(Map.of(0, TableSourceOffset.at(200), 1, TableSourceOffset.at(7))));
        assertThat(accepting.end(Optional.of(ORIGIN)).orElseThrow().notes()).hasSize(2);
    }

    @Test
    void theJumpAfterARestoreIsNoLoss() {
        long after = 2 * OffsetGaps.STEP;
        TableSourceTopicState.Log log =
                new TableSourceTopicState.Log(after, after, after, new OffsetGaps(List.of(100L, after)), 4);

        assertThat(core.begin(STORED, topic(ORIGIN, log))).isEqualTo(at(TableSourceOffset.at(after)));
    }

    @ParameterizedTest
    @CsvSource({
        "other, t, AUTO, 150, 3",
        "c, other, AUTO, 20, -1",
        "other, other, OFFSETS, 150, -1",
        "other, other, START, 20, -1"
    })
    void anotherOriginNeedsAnAdoption(String cluster, String id, Adoption adoption, long offset, int epoch) {
        TableSourceTopicState topic = topic(new TableSourceTopicId(cluster, id), from(20));
        assertThat(((TableCommitCore.Stop) core.begin(STORED, topic)).reason()).contains("--adopt");

        TableCommitCore adopting = new TableCommitCore(Optional.of(adoption), false);
        assertThat(adopting.begin(STORED, topic)).isEqualTo(at(new TableSourceOffset(offset, epoch)));
        IcebergCommittedOffsets adopted =
                adopting.end(Optional.of(topic.origin())).orElseThrow().to();

        assertThat(adopting.begin(adopted, topic)).isInstanceOf(TableCommitCore.ReadFrom.class);
        assertThat(adopting.begin(STORED, topic)).as("a second time").isInstanceOf(TableCommitCore.Stop.class);
    }

    @Test
    void aTopicThatIsRestoredAfterAnotherWasAdoptedContinuesAtItsOwnOffsets() {
        TableSourceTopicState recreated = topic(new TableSourceTopicId("c", "recreated"), from(0));
        TableCommitCore adopting = new TableCommitCore(Optional.of(Adoption.AUTO), false);
        adopting.begin(STORED, recreated);
        adopting.reached(Map.of(0, new TableSourceOffset(2, 0)));
        IcebergCommittedOffsets adopted =
                adopting.end(Optional.of(recreated.origin())).orElseThrow().to();

        TableCommitCore again = new TableCommitCore(Optional.of(Adoption.AUTO), false);

        assertThat(again.begin(IcebergCommittedOffsets.decode(adopted.encoded()), topic(ORIGIN, from(0))))
                .isEqualTo(at(MARK));
    }

    @Test
    void theWayBackFromAMirrorsCopyContinuesAtTheCopysOffsets() {
        TableSourceTopicState copy = topic(new TableSourceTopicId("standby", "copy"), from(0));
        TableCommitCore away = new TableCommitCore(Optional.of(Adoption.OFFSETS), false);
        away.begin(STORED, copy);
        away.reached(Map.of(0, new TableSourceOffset(400, 1)));
        IcebergCommittedOffsets atCopy =
                away.end(Optional.of(copy.origin())).orElseThrow().to();

        TableCommitCore back = new TableCommitCore(Optional.of(Adoption.OFFSETS), false);

        assertThat(back.begin(atCopy, topic(ORIGIN, from(0)))).isEqualTo(at(TableSourceOffset.at(400)));
    }

    @ParameterizedTest
    @CsvSource({"standby, copy, -1", "restored, t, 3"})
    void aPartitionThatWasLostAndAddedAgainIsReadFromItsStart(String cluster, String id, int epoch) {
        TableSourceTopicState topic = grownAfterAJump(new TableSourceTopicId(cluster, id));
        TableCommitCore adopting = new TableCommitCore(Optional.of(Adoption.OFFSETS), false);

        assertThat(adopting.begin(IcebergCommittedOffsets.ofOneTopic(ORIGIN, Map.of(0, MARK, 1, MARK), 0), topic))
                .isEqualTo(new TableCommitCore.ReadFrom(
                        Map.of(0, new TableSourceOffset(150, epoch), 1, TableSourceOffset.at(0))));
        assertThat(adopting.end(Optional.of(topic.origin())).orElseThrow().notes())
                .contains("partition 1 was lost and added again, so its offsets below 150 repeat in the table");
    }

    @Test
    void aPartitionThatWasAddedAfterAnEarlierJumpKeepsItsOffset() {
        Map<Integer, TableSourceOffset> marks =
                Map.of(0, TableSourceOffset.at(2 * OffsetGaps.STEP), 1, TableSourceOffset.at(150));
        TableCommitCore adopting = new TableCommitCore(Optional.of(Adoption.OFFSETS), false);

        assertThat(adopting.begin(
                        IcebergCommittedOffsets.ofOneTopic(ORIGIN, marks, 0),
                        grownAfterAJump(new TableSourceTopicId("standby", "copy"))))
                .isEqualTo(new TableCommitCore.ReadFrom(marks));
    }

    /** Two restores from copies of one bucket end their gaps at the same offset, but the later one has higher epochs. */
    @ParameterizedTest
    @CsvSource({"restored, 99, 0", "restored, 49, 150", "c, 99, 150"})
    void aPartitionThatALaterRestoreHasLostIsReadFromItsStart(String cluster, int uncleanEpoch, long expected) {
        long after = 2 * OffsetGaps.STEP;
        Map<Integer, TableSourceOffset> marks =
                Map.of(0, new TableSourceOffset(after + 2, 50), 1, new TableSourceOffset(150, 50));
        IcebergCommittedOffsets stored = new IcebergCommittedOffsets(
                new TableSourceTopicId("c", "recreated"),
                Map.of(),
                0,
                Map.of("t", marks),
                0,
                -1,
                Optional.empty(),
                TableCompactionState.NONE);
        TableSourceTopicState.Log jumped = new TableSourceTopicState.Log(
                0, after + 5, after + 5, new OffsetGaps(List.of(100L, after)), uncleanEpoch);
        TableSourceTopicState topic = new TableSourceTopicState(
                new TableSourceTopicId(cluster, "t"), 2, Map.of(0, jumped, 1, from(0)), TableSourceCompaction.NONE);

        TableCommitCore.Start start = new TableCommitCore(Optional.of(Adoption.AUTO), false).begin(stored, topic);

        assertThat(((TableCommitCore.ReadFrom) start).marks().get(1).offset()).isEqualTo(expected);
    }

    @Test
    void anAdoptionOfOffsetsWaitsUntilAllPartitionsAreKnown() {
        TableSourceTopicState copy = new TableSourceTopicState(
                new TableSourceTopicId("standby", "copy"), 2, Map.of(0, from(0)), TableSourceCompaction.NONE);

        assertThat(new TableCommitCore(Optional.of(Adoption.OFFSETS), false).begin(STORED, copy))
                .isEqualTo(new TableCommitCore.Wait("partition 1 has no leader"));
    }

    private static TableSourceTopicState grownAfterAJump(TableSourceTopicId origin) {
        long after = 2 * OffsetGaps.STEP;
        TableSourceTopicState.Log jumped =
                new TableSourceTopicState.Log(0, after + 5, after + 5, new OffsetGaps(List.of(100L, after)), -1);
        return new TableSourceTopicState(origin, 2, Map.of(0, jumped, 1, from(0)), TableSourceCompaction.NONE);
    }

    /** A reversed mirror deletes a topic and copies it again if it has records that the other cluster lacks. */
    @Test
    void theAdviceForARecreatedTopicAlsoCoversAMirrorsCopy() {
        TableSourceTopicState recreated = topic(new TableSourceTopicId("c", "recreated"), from(0));

        assertThat(((TableCommitCore.Stop) core.begin(STORED, recreated)).reason())
                .contains("--adopt adds the new topic's records", "--adopt offsets");
    }

    /** The manual's queries find the current row of a key by {@code _epoch} first. */
    @Test
    void theRowsOfAnAdoptedTopicHaveHigherEpochsThanAllEarlierRows() {
        TableSourceTopicState copy = topic(new TableSourceTopicId("standby", "copy"), from(0));
        TableCommitCore away = new TableCommitCore(Optional.of(Adoption.OFFSETS), false);
        away.begin(STORED, copy);
        assertThat(away.epochOfRow(0)).isEqualTo(MARK.epoch() + 1);
        away.reached(Map.of(0, new TableSourceOffset(400, 6)));
        IcebergCommittedOffsets atCopy = IcebergCommittedOffsets.decode(away.end(Optional.of(copy.origin()))
                .orElseThrow()
                .plusErrorRows(1)
                .to()
                .encoded());

        core.begin(atCopy, copy);
        assertThat(core.epochOfRow(6)).as("in a later round").isEqualTo(10);

        TableCommitCore back = new TableCommitCore(Optional.of(Adoption.OFFSETS), false);
        back.begin(atCopy, topic(ORIGIN, from(0)));
        assertThat(back.epochOfRow(0)).isEqualTo(11);
    }

    @Test
    void theEpochsOfEarlierRowsStillCountAfterDeletedRecordsWereSkipped() {
        TableCommitCore accepting = new TableCommitCore(Optional.empty(), true);
        accepting.begin(STORED, topic(ORIGIN, from(200)));
        IcebergCommittedOffsets skipped = IcebergCommittedOffsets.decode(
                accepting.end(Optional.of(ORIGIN)).orElseThrow().to().encoded());
        assertThat(skipped.marks()).containsEntry(0, TableSourceOffset.at(200));

        TableCommitCore adopting = new TableCommitCore(Optional.of(Adoption.AUTO), false);
        adopting.begin(skipped, topic(new TableSourceTopicId("c", "recreated"), from(0)));

        assertThat(adopting.epochOfRow(0)).isEqualTo(MARK.epoch() + 1);
    }

    @Test
    void theRowsOfARestoredTopicHaveItsOwnEpochs() {
        TableCommitCore adopting = new TableCommitCore(Optional.of(Adoption.AUTO), false);
        adopting.begin(STORED, topic(new TableSourceTopicId("restored", ORIGIN.topicId()), from(0)));

        assertThat(adopting.epochOfRow(3)).isEqualTo(3);
    }

    @Test
    void theOffsetsOfAnotherTopicInAnotherClusterAreNotGuessed() {
        TableCommitCore adopting = new TableCommitCore(Optional.of(Adoption.AUTO), false);

        assertThat(((TableCommitCore.Stop) adopting.begin(STORED, topic(new TableSourceTopicId("x", "y"), from(0))))
                        .reason())
                .contains("--adopt offsets", "--adopt start");
    }

    @Test
    void theLastRecordsOfADeletedTopicAreCommittedButNoneOfAnotherCluster() {
        core.begin(STORED, topic(ORIGIN, from(0)));
        core.reached(Map.of(0, new TableSourceOffset(160, 3)));

        assertThat(core.end(Optional.empty())).isPresent();
        assertThat(core.end(Optional.of(new TableSourceTopicId("rehearsal", "t"))))
                .isEmpty();
    }
}
