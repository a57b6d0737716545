package io.lograft.metadata.ratis;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lograft.metadata.command.MetadataCommand;
import io.lograft.metadata.command.MetadataCommandReply;
import io.lograft.metadata.image.ClusterImage;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.StateMachineLogEntryProto;
import org.apache.ratis.server.raftlog.segmented.SegmentedRaftLogOutputStream;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** What a voter finds on its disk after the power was cut. */
@Timeout(180)
@Tag("slow")
final class PowerCutTest {
    private static final int PAGE = 4_096;
    private static final QuorumConfig.Limits LIMITS = new QuorumConfig.Limits(20_000, 4 << 20, 256);

    @TempDir
    private Path dir;

    /** A file of the log as a running voter has it, with zeros behind five entries of 1,500 bytes each. */
    private Path openFile() throws IOException {
        Path current = Files.createDirectories(dir.resolve("raft/group/current"));
        Path written = current.resolve("log_inprogress_7");
        byte[] data = new byte[1_500];
        Arrays.fill(data, (byte) 7);
        try (SegmentedRaftLogOutputStream out = new SegmentedRaftLogOutputStream(
                written.toFile(), false, 4 << 20, 64 << 10, ByteBuffer.allocateDirect(8 << 10))) {
            for (int index = 7; index < 12; index++) {
                out.write(LogEntryProto.newBuilder()
                        .setTerm(3)
                        .setIndex(index)
                        .setStateMachineLogEntry(
                                StateMachineLogEntryProto.newBuilder().setLogData(ByteString.copyFrom(data)))
                        .build());
            }
            out.flush();
            Files.copy(written, dir.resolve("copy"));
        }
        return Files.move(dir.resolve("copy"), written, java.nio.file.StandardCopyOption.REPLACE_EXISTING);
    }

    private static void overwrite(Path file, long from, int count, int value) throws IOException {
        byte[] bytes = new byte[count];
        Arrays.fill(bytes, (byte) value);
        try (FileChannel channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
            channel.write(ByteBuffer.wrap(bytes), from);
        }
    }

    private static List<Long> indexes(Path file) throws IOException {
        List<Long> indexes = new ArrayList<>();
        RaftLogAndStoreReader.readRaftLog(file.toString(), entry -> indexes.add(entry.index()));
        return indexes;
    }

    private static void assertTornAfterEntry8(Path file) throws IOException {
        assertThatThrownBy(() -> indexes(file)).isInstanceOf(IOException.class);
        RaftLogFile read = RaftLogFile.read(file);
        assertThat(read.condition()).isEqualTo(RaftLogFile.Condition.TORN);
        VoterDiskFault.cut(file, read.wholeBytes());
        assertThat(indexes(file)).containsExactly(7L, 8L);
    }

    @Test
    void lastEntryWithoutItsSecondPageIsCutOff() throws Exception {
        Path file = openFile();
        overwrite(file, PAGE, 3 * PAGE, 0);
        assertTornAfterEntry8(file);
    }

    @Test
    void lastEntryWithoutItsFirstPageIsCutOff() throws Exception {
        Path file = openFile();
        // Entries 7 and 8 end before this page does; of entry 9 only what lies in the next page is there.
        overwrite(file, 8 + 2 * 1_520, PAGE - 8 - 2 * 1_520, 0);
        overwrite(file, PAGE + 200, 2 * PAGE, 0);
        assertTornAfterEntry8(file);
    }

    /** Entries 7 and 8 were fsynced. Tries each subset of the sectors of the other three. */
    @Test
    void noOrderOfUnflushedSectorsIsALoss() throws Exception {
        Path file = openFile();
        RaftLogFile whole = RaftLogFile.read(file);
        byte[] written = Arrays.copyOf(Files.readAllBytes(file), whole.wholeBytes() + 50);
        int flushedBytes = RaftLogFile.contentOf(whole.entries().subList(0, 2)).length;
        int sectors = written.length / UnfinishedWrite.SECTOR_BYTES - flushedBytes / UnfinishedWrite.SECTOR_BYTES + 1;
        for (int subset = 0; subset < 1 << sectors; subset++) {
            int stored = subset;
            Files.write(
                    file, UnfinishedWrite.withSectors(written, flushedBytes, sector -> (stored >> sector & 1) == 1));

            VoterRecoveryPlan plan = planWithStoreAt(6, file);

            assertThat(plan.hasLostEntries()).as("sectors %x", subset).isFalse();
            assertThat(plan.keepsLogFiles()).as("sectors %x", subset).isTrue();
            assertThat(plan.lastIndex()).as("sectors %x", subset).isGreaterThanOrEqualTo(8);
        }
    }

    /** The store has applied the entry, so it was fsynced, and the later ones may have been acknowledged. */
    @Test
    void entriesAfterAZeroedSectorStayIfTheStoreHasTheEntryInIt() throws Exception {
        Path file = openFile();
        overwrite(file, 2_048, UnfinishedWrite.SECTOR_BYTES, 0);

        VoterRecoveryPlan plan = planWithStoreAt(9, file);

        assertThat(plan.lastIndex()).isEqualTo(11);
        assertThat(plan.keepsLogFiles()).isFalse();
    }

    @Test
    void aZeroedSectorWithAnEntryOfTheStoreIsALossOfTheLaterEntriesInIt() throws Exception {
        Path file = smallEntriesWithAZeroedSector(150);
        long firstInSector = RaftLogFile.read(file).reachedIndex() + 1;

        assertThat(planWithStoreAt(firstInSector - 1, file).hasLostEntries()).isFalse();
        assertThat(planWithStoreAt(firstInSector, file).hasLostEntries()).isTrue();
    }

    @Test
    void aZeroedSectorBeforeMoreEntriesThanOneFsyncCoversIsALoss() throws Exception {
        assertThat(planWithStoreAt(6, smallEntriesWithAZeroedSector(300)).hasLostEntries())
                .isTrue();
    }

    private Path smallEntriesWithAZeroedSector(int endIndex) throws Exception {
        ByteArrayOutputStream content = new ByteArrayOutputStream();
        content.write(RaftLogFile.contentOf(List.of()));
        for (int index = 7; index < endIndex; index++) {
            content.write(UnfinishedWrite.stored(
                    LogEntryProto.newBuilder().setTerm(3).setIndex(index).build()));
        }
        Path file = Files.write(dir.resolve("log_inprogress_7"), content.toByteArray());
        overwrite(file, UnfinishedWrite.SECTOR_BYTES, UnfinishedWrite.SECTOR_BYTES, 0);
        return file;
    }

    private static VoterRecoveryPlan planWithStoreAt(long index, Path file) throws IOException {
        MetadataStore.Header store = new MetadataStore.Header(
                new MetadataStore.Position(3, index, index), OptionalLong.empty(), ByteString.EMPTY);
        return VoterRecoveryPlan.of(new VoterSurvey(
                Optional.of(store),
                Optional.empty(),
                List.of(),
                List.of(RaftLogFile.read(file)),
                OptionalLong.of(3),
                ByteString.EMPTY,
                List.of()));
    }

    /**
     * After a kill, the newest entries may be only in the page cache. After a failed fsync, Linux even counts their pages as
     * clean, so that another fsync would not store them.
     */
    @Test
    void aStartWritesTheNewestEntriesAgainBeforeTheVoterCountsThem() throws Exception {
        try (TestVoters voters = new TestVoters(dir, 1, QuorumTimings.single(), LIMITS)) {
            voters.startAll();
            write(voters.controller(), 20);
            Voter self = voters.voter(1).self();
            voters.stop(1);
            Path file = newestLogFile();
            RaftLogFile cached = RaftLogFile.read(file);

            try (PowerCut power = new PowerCut()) {
                VoterRecovery.recover(voters.files(1), self, List.of(self));

                assertThat(power.bytesStored(file)).isEqualTo(cached.wholeBytes());
            }
            assertThat(RaftLogFile.read(file)).isEqualTo(cached);
        }
    }

    @Test
    void damageBeforeAnotherEntryIsNoTornEnd() throws Exception {
        Path file = openFile();
        assertThat(RaftLogFile.read(file).condition()).isEqualTo(RaftLogFile.Condition.WHOLE);

        VoterDiskFault.flip(file, 2_000, 1);

        assertThat(RaftLogFile.read(file).condition()).isEqualTo(RaftLogFile.Condition.DAMAGED);
        assertThat(RaftLogFile.read(file).entries())
                .map(RaftLogFile.Entry::index)
                .containsExactly(7L, 9L, 10L, 11L);
    }

    @Test
    void theOnlyVoterStartsDespiteDamageUnlessEntriesAreLost() throws Exception {
        try (TestVoters voters = new TestVoters(dir, 1, QuorumTimings.single(), LIMITS)) {
            voters.startAll();
            write(voters.controller(), 20);
            ClusterImage image = voters.controller().image();
            voters.stop(1);
            Path file = newestLogFile();
            long end = Files.size(file);
            overwrite(file, end, 300, 0x15);
            overwrite(file, end + 300, 2_000, 0);
            voters.start(1);
            write(voters.controller(), 1);
            assertThat(voters.controller().image().clusterId()).isEqualTo(image.clusterId());
            voters.stop(1);

            Path oldest = logFiles(1).getFirst();
            overwrite(oldest, Files.size(oldest) / 2, 1, 0x55);
            VoterDiskFault.copy(voters.dir(1), dir.resolve("damaged"));
            assertThat(voters.start(1).image()).isEqualTo(image);
            write(voters.controller(), 1);
            voters.stop(1);

            VoterDiskFault.copy(dir.resolve("damaged"), voters.dir(1));
            VoterFiles.deleteTree(voters.files(1).store());
            assertThatThrownBy(() -> voters.start(1))
                    .isInstanceOf(IOException.class)
                    .hasMessageContainingAll("the metadata log of voter 1", "is damaged", "lograft metadata recover");
            assertThat(oldest).exists();
        }
    }

    private static void write(MetadataQuorum quorum, int count) throws Exception {
        for (int i = 0; i < count; i++) {
            MetadataCommandReply reply =
                    quorum.submit(new MetadataCommand.NoOp()).get(60, TimeUnit.SECONDS);
            assertThat(reply.isOk()).as("%s", reply).isTrue();
        }
    }

    private List<Path> logFiles(int voter) throws IOException {
        try (Stream<Path> files = Files.walk(dir.resolve("voter-" + voter + "/raft"))) {
            return files.filter(file -> RaftLogAndStoreReader.isRaftLog(file.toString()))
                    .sorted((one, other) -> Long.compare(
                            RaftLogAndStoreReader.firstIndex(one.toString()),
                            RaftLogAndStoreReader.firstIndex(other.toString())))
                    .toList();
        }
    }

    private Path newestLogFile() throws IOException {
        return logFiles(1).getLast();
    }

    @Test
    void damagedStoreIsMadeAgainOfTheCheckpointOrTheLog() throws Exception {
        try (TestVoters voters = new TestVoters(dir, 1, QuorumTimings.single(), LIMITS)) {
            voters.startAll();
            write(voters.controller(), 5);
            ClusterImage image = voters.controller().image();
            voters.stop(1);
            damageStore(1);
            voters.start(1);
            TestVoters.await(
                    "the image of the log", () -> voters.voter(1).image().equals(image));

            assertThat(voters.controller().checkpoint().get(60, TimeUnit.SECONDS))
                    .isPositive();
            write(voters.controller(), 5);
            voters.stop(1);
            damageStore(1);
            assertThat(voters.start(1).image()).isEqualTo(image);
            write(voters.controller(), 1);
        }
    }

    /** As ext4 leaves files that were written shortly before the power went: with their names and without bytes. */
    private void damageStore(int voter) {
        try (Stream<Path> files = Files.list(dir.resolve("voter-" + voter + "/store"))) {
            for (Path file : files.filter(path -> path.getFileName().toString().matches("MANIFEST.*|.*\\.sst"))
                    .toList()) {
                Files.delete(file); // Table files are shared with the checkpoint.
                Files.createFile(file);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Test
    void voterStartsWithTheCheckpointThatItGotRightBefore() throws Exception {
        QuorumConfig.Limits small = new QuorumConfig.Limits(50, 8 << 10, 256);
        try (TestVoters voters = new TestVoters(dir, 3, QuorumTimings.several(), small)) {
            voters.startAll();
            int leader = voters.awaitController();
            int away = leader == 3 ? 2 : 3;
            voters.awaitAgreement(voters.voter(leader).image().index());
            voters.stop(away);
            write(voters.controller(), 300);
            TestVoters.await("a purge of the log", () -> oldestIndex(leader) > 100);
            try (PowerCut power = new PowerCut()) {
                voters.start(away);
                TestVoters.await(
                        "a checkpoint",
                        () -> voters.recorders.get(away).imagesReplaced.get() == 2);
                voters.stop(away);
                power.strike(checkpoints(away));
            }
            damageStore(away);
            assertThat(voters.start(away).image()).isEqualTo(voters.controller().image());
            assertThat(voters.recorders.get(away).fatal).isEmpty();
        }
    }

    /** Ratis moves its former checkpoints away before it puts one of another voter in their place. */
    @Test
    void voterStartsWithoutCheckpointsWhereItsStoreHasWhatTheLogLacks() throws Exception {
        QuorumConfig.Limits small = new QuorumConfig.Limits(50, 8 << 10, 256);
        try (TestVoters voters = new TestVoters(dir, 1, QuorumTimings.single(), small)) {
            voters.startAll();
            write(voters.controller(), 300);
            TestVoters.await("a purge of the log", () -> oldestIndex(1) > 100);
            ClusterImage image = voters.controller().image();
            voters.stop(1);
            deleteCheckpoints();
            assertThat(voters.start(1).image()).isEqualTo(image);
            write(voters.controller(), 1);

            voters.stop(1);
            deleteCheckpoints();
            VoterFiles.deleteTree(dir.resolve("voter-1/store"));
            assertThatThrownBy(() -> voters.start(1))
                    .hasMessageContainingAll("its entries from index 0 on are lost", "lograft metadata recover");
        }
    }

    private void deleteCheckpoints() throws IOException {
        for (Path checkpoint : checkpoints(1)) {
            VoterFiles.deleteTree(checkpoint);
        }
    }

    private long oldestIndex(int voter) {
        try {
            return RaftLogAndStoreReader.firstIndex(logFiles(voter).getFirst().toString());
        } catch (IOException | UncheckedIOException fileWentAway) {
            return -1;
        }
    }

    private List<Path> checkpoints(int voter) throws IOException {
        try (Stream<Path> found = Files.walk(dir.resolve("voter-" + voter + "/raft"))) {
            return found.filter(path -> path.getFileName().toString().startsWith("ckpt."))
                    .toList();
        }
    }
}
