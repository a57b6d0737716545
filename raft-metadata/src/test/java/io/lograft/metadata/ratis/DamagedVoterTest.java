package io.lograft.metadata.ratis;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lograft.metadata.codec.MetadataRecordCodec;
import io.lograft.metadata.command.MetadataRecord;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

/**
 * The faults that have ended or split a quorum, one by one. The last tests plant mistakes, to show that the checks of
 * {@link QuorumFaultsTest} notice a loss and a difference.
 */
@Isolated
@Timeout(180)
@Tag("slow")
final class DamagedVoterTest {
    private final Random random = new Random(1);

    @TempDir
    private Path dir;

    /** Leaves all voters down. Only voters 1 and 2 have the last commands, and an older copy of voter 1 exists. */
    private static void commitWithoutVoter3(FaultyQuorum quorum) throws IOException {
        quorum.mustWrite(3);
        quorum.copy(1);
        quorum.healAndCheck();
        quorum.crash(List.of(3));
        quorum.mustWrite(3);
        quorum.crash(List.of(1, 2));
    }

    private static void startOneAndThree(FaultyQuorum quorum) throws IOException {
        quorum.start(1);
        quorum.start(3);
    }

    @Test
    void aChangedBitInTheLastEntryLosesNothingEvenWithoutTheWait() throws Exception {
        try (FaultyQuorum quorum = new FaultyQuorum(dir, 3, 0)) {
            commitWithoutVoter3(quorum);
            RaftLogFile newest = RaftLogFile.read(
                    RaftLogFile.listIn(quorum.voters.files(1).log()).getLast());
            VoterDiskFault.flip(newest.path(), newest.wholeBytes() - 8, 1);
            // One entry in 256 has a checksum that ends with a zero, and would pass for a torn one.
            if (RaftLogFile.read(newest.path()).condition() == RaftLogFile.Condition.TORN) {
                VoterDiskFault.flip(newest.path(), newest.wholeBytes() - 1, 1);
            }

            startOneAndThree(quorum);
            quorum.write(1);
            quorum.write(1);

            quorum.healAndCheck();
        }
    }

    @Test
    void anOldCopyAndALaggingVoterWaitForTheThird() throws Exception {
        try (FaultyQuorum quorum = new FaultyQuorum(dir, 3, FaultyQuorum.ENDLESS_WAIT_MS)) {
            commitWithoutVoter3(quorum);
            quorum.strike(1, VoterDiskFault.OLD_VOLUME, random);

            startOneAndThree(quorum);

            assertThat(quorum.write(1) + quorum.write(1)).isZero();
            assertThat(quorum.voters.voter(1).waitReason()).contains("waits", "voters [2]");
            quorum.healAndCheck();
        }
    }

    @Test
    void aVoterThatKnowsOfItsLossNeverCountsAndRemembersThatOverARestart() throws Exception {
        try (FaultyQuorum quorum = new FaultyQuorum(dir, 3, 0)) {
            commitWithoutVoter3(quorum);
            VoterFiles files = quorum.voters.files(1);
            VoterFiles.deleteTree(files.store());
            VoterFiles.deleteTree(files.checkpoints());
            VoterDiskFault.flip(RaftLogFile.listIn(files.log()).getFirst(), 20, 1);
            quorum.start(1);
            quorum.crash(List.of(1));

            startOneAndThree(quorum);

            assertThat(quorum.write(1) + quorum.write(1)).isZero();
            assertThat(quorum.voters.voter(1).waitReason()).contains("has lost entries");
            quorum.healAndCheck();
            TestVoters.await("the end of the refill", () -> !Files.exists(files.lossMark()));
        }
    }

    /** Ratis truncates a file before it renames it, so a crash in between leaves a name that promises more entries. */
    @Test
    void twoVotersThatSeemToHaveLostEntriesContinueWithTheBestLogOnceAllAreReachable() throws Exception {
        try (FaultyQuorum quorum = new FaultyQuorum(dir, 3, 0)) {
            commitWithoutVoter3(quorum);
            for (int id : List.of(1, 2)) {
                RaftLogFile newest = RaftLogFile.read(
                        RaftLogFile.listIn(quorum.voters.files(id).log()).getLast());
                String name = "log_" + newest.firstIndex() + "-" + (newest.reachedIndex() + 5);
                Files.move(newest.path(), newest.path().resolveSibling(name));
                quorum.start(id);
                assertThat(quorum.voters.files(id).lossMark()).exists();
            }
            assertThat(quorum.write(1)).isZero();

            quorum.healAndCheck();
        }
    }

    @Test
    void aDamagedCheckpointIsNotSentAndItsVoterRepairsItself() throws Exception {
        try (FaultyQuorum quorum = new FaultyQuorum(dir, 3, 0)) {
            quorum.crash(List.of(3));
            quorum.mustWrite(200);
            int leader = quorum.voters.awaitController();
            quorum.checkpoint(leader);
            VoterFiles files = quorum.voters.files(leader);
            for (Path file :
                    CheckpointFolder.listIn(files.checkpoints()).getLast().files()) {
                if (file.toString().endsWith(".sst")) {
                    VoterDiskFault.flip(file, 20, 1);
                }
            }

            quorum.healAndCheck();

            assertThat(files.damaged()).isDirectoryContaining("glob:**ckpt.*");
            quorum.crash(List.of(1, 2, 3));
            quorum.healAndCheck();
        }
    }

    @Test
    void aReceivedCheckpointIsVerifiedBeforeItReplacesTheState() throws Exception {
        Path sent = dir.resolve("tmp/snapshot-1");
        try (MetadataStore store = MetadataStore.open(dir.resolve("store"))) {
            store.write(new MetadataStore.Position(1, 5, 5), List.of(MetadataStore.Change.put("key", new byte[100])));
            CheckpointFolder.create(store, sent);
        }
        RaftSnapshotStorage.acceptReceived(dir.resolve("tmp"));
        for (Path file : CheckpointFolder.listIn(sent).getLast().files()) {
            if (file.toString().endsWith(".sst")) {
                VoterDiskFault.flip(file, 20, 1);
            }
        }

        assertThatThrownBy(() -> RaftSnapshotStorage.acceptReceived(dir.resolve("tmp")))
                .isInstanceOf(DamagedStoreException.class);
        assertThat(sent).doesNotExist();
    }

    @Test
    @Tag("long")
    void withoutTheWaitAnOldCopyLosesCommandsAndTheVoterThatHasThemDiffers() throws Exception {
        try (FaultyQuorum quorum = new FaultyQuorum(dir, 3, 0)) {
            commitWithoutVoter3(quorum);
            quorum.strike(1, VoterDiskFault.OLD_VOLUME, random);
            startOneAndThree(quorum);
            quorum.mustWrite(30);

            quorum.start(2);

            awaitDifference(quorum, 2);
            assertThatThrownBy(quorum::healAndCheck).hasMessageContaining("the voters' images at the same index");
            assertThatThrownBy(() ->
                            quorum.checkAcknowledged(quorum.voters.voter(1).image()))
                    .hasMessageContaining("the acknowledged commands");
        }
    }

    @Test
    @Tag("long")
    void aStoreWithAnotherRecordAndTheRightChecksumDiffers() throws Exception {
        try (FaultyQuorum quorum = new FaultyQuorum(dir, 3, 0)) {
            quorum.mustWrite(3);
            quorum.healAndCheck();
            TestVoters.await("equal digests", () -> comparisonOf(quorum, 3) == ImageDigest.Comparison.SAME);
            quorum.crash(List.of(3));
            plantProducerIds(quorum.voters.files(3).store());
            quorum.mustWrite(1);

            assertThatThrownBy(quorum::healAndCheck).hasMessageContaining("the voters' images at the same index");
            awaitDifference(quorum, 3);
        }
    }

    /** Writes the store again at the same position, with one more record. */
    private static void plantProducerIds(Path storeDir) throws IOException {
        List<MetadataRecord> records = new ArrayList<>(List.of(new MetadataRecord.ProducerIdsRecord(77)));
        MetadataStore.Header header =
                MetadataStore.read(storeDir, value -> records.add(MetadataRecordCodec.fromBytes(value)));
        VoterFiles.deleteTree(storeDir);
        try (MetadataStore store = MetadataStore.open(storeDir)) {
            store.write(header.position(), MetadataStateMachine.changes(records), header.configuration());
        }
    }

    private static void awaitDifference(FaultyQuorum quorum, int voter) {
        TestVoters.await("a difference", () -> comparisonOf(quorum, voter) == ImageDigest.Comparison.DIFFERENT);
    }

    /** Compares a voter with the controller, or if it is the controller, compares voter 1 with it. */
    private static ImageDigest.Comparison comparisonOf(FaultyQuorum quorum, int voter) {
        int controller = quorum.voters.awaitController();
        return quorum.voters
                .voter(controller == voter ? 1 : voter)
                .digest()
                .map(quorum.voters.voter(controller)::compare)
                .orElse(ImageDigest.Comparison.UNKNOWN);
    }
}
