package io.lograft.broker.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;
import static org.assertj.core.api.Assertions.tuple;

import io.lograft.broker.log.directory.InventoryEntry;
import io.lograft.broker.log.directory.InventoryFile;
import io.lograft.broker.log.directory.InventoryStore;
import io.lograft.broker.log.directory.LogDirectory;
import io.lograft.broker.log.directory.UnconvertedLogDirectory;
import io.lograft.broker.log.io.AtomicFileIo;
import io.lograft.broker.log.io.CheckpointFile;
import io.lograft.broker.log.io.FaultyFileStore;
import io.lograft.broker.log.io.FaultyFileStore.Loss;
import io.lograft.model.FlushMode;
import io.lograft.model.PartitionId;
import io.lograft.model.TopicId;
import io.lograft.model.TopicPartition;
import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What a log directory knows about its logs after damage, a conversion, or on a full disk. */
final class LogInventoryTest {

    private static final TopicPartition NAME = LogHarness.NAME;
    private static final PartitionId ID = new PartitionId(LogHarness.ID, NAME.partition());
    private static final String METADATA = NAME + "/partition.metadata";

    private final FaultyFileStore disk = new FaultyFileStore();
    private final LogHarness harness;

    LogInventoryTest() throws IOException {
        harness = LogHarness.created(disk, LogHarness.SMALL);
        for (String value : List.of("deleted", "b", "c")) {
            harness.append(Batches.of(1_000, value), 1, 1_000);
        }
        harness.flush();
        harness.log.advanceLogStart(1);
        harness.checkpoint(3);
    }

    @Test
    void noChangedBitOrCutOfTheFileGoesUnnoticed() throws IOException {
        restart();
        byte[] content = AtomicFileIo.read(disk, InventoryFile.NAME);
        assertThat(InventoryFile.parse(content).map(InventoryFile.Content::entries))
                .contains(harness.directory.inventory().entries(LogFolder.State.IN_USE));
        for (int bit = 0; bit < 8 * content.length; bit++) {
            byte[] changed = content.clone();
            changed[bit / 8] ^= (byte) (1 << (bit % 8));
            assertThat(InventoryFile.parse(changed)).as("bit %d", bit).isEmpty();
            assertThat(InventoryFile.parse(Arrays.copyOf(content, bit / 8))).isEmpty();
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {InventoryFile.NAME, InventoryFile.COPY_NAME})
    void aLostFileIsRestoredAndBringsNoDeletedRecordBack(String file) throws IOException {
        restart();
        byte[] content = AtomicFileIo.read(disk, file);
        disk.delete(file);
        restart();
        assertThat(harness.log.logStartOffset()).isOne();
        assertThat(harness.directory.inventory().takeWarnings())
                .singleElement()
                .asString()
                .startsWith(file + " ");
        assertThat(AtomicFileIo.read(disk, file)).isEqualTo(content);
    }

    @Test
    void withoutBothFilesTheLogsAreFoundAndTheViewIsNotBelieved() throws IOException {
        disk.delete(InventoryFile.NAME);
        disk.delete(InventoryFile.COPY_NAME);
        CheckpointFile.replace(disk, "recovery-point-offset-checkpoint", List.of("gone 0 5", "orders 0 99"));
        restart();
        assertThat(harness.log.logEndOffset()).isEqualTo(3);
        assertThat(harness.directory.inventory().missing()).isEmpty();
        assertThat(harness.directory.inventory().takeWarnings()).hasSize(1);
        assertThat(InventoryStore.entriesIn(disk).orElseThrow()).hasSize(1);
    }

    @Test
    void aDamagedTopicIdIsRestored() throws IOException {
        disk.flipBit(METADATA, 25, 0);
        restart();
        assertThat(harness.log.topicId()).isEqualTo(LogHarness.ID);
        assertThat(harness.log.logEndOffset()).isEqualTo(3);
        assertThat(harness.directory.inventory().takeWarnings())
                .singleElement()
                .asString()
                .startsWith(METADATA);
    }

    @Test
    void anEmptiedFolderIsLostEvenBeforeItsFirstCheckpoint() throws IOException {
        TopicPartition young = new TopicPartition("young", 0);
        harness.directory
                .folders()
                .createPartition(young, new TopicId(2, 2), FlushMode.COMMIT, LogHarness.SMALL)
                .abandon();
        harness.directory.folders().requireListed(young);
        for (String file : disk.list("young-0")) {
            disk.delete("young-0/" + file);
        }
        restart();
        assertThat(harness.directory.folders().find(young).orElseThrow().topic())
                .contains(new TopicId(2, 2));
        assertThatThrownBy(() -> harness.directory.opener().openPartition(young, LogHarness.SMALL, 0))
                .isInstanceOf(CorruptLogException.class);
    }

    @Test
    void aLogThatIsSetAsideServesRepairsOnlyWhileItsTopicIsKnown() throws IOException {
        harness.log.abandon();
        String folder = harness.directory
                .setAsideLogs()
                .add(LogFolder.inUse(NAME), ID.topic(), LogFolder.State.DAMAGED, 0)
                .orElseThrow()
                .name();
        harness.directory.folders().writeRemovals();
        disk.flipBit(folder + "/partition.metadata", 25, 0);
        assertThat(repairSourcesAfterAKill()).containsExactly(folder);

        disk.delete(InventoryFile.NAME);
        disk.delete(InventoryFile.COPY_NAME);
        assertThat(repairSourcesAfterAKill()).isEmpty();
    }

    @Test
    void theViewFollowsTheCheckpointsWithoutAnFsync() throws IOException {
        long before = disk.forces();
        harness.checkpoint(2);
        assertThat(disk.forces() - before).as("the inventory and its copy").isEqualTo(2);
        assertThat(CheckpointFile.read(disk, "replication-offset-checkpoint")).contains(List.of("orders 0 2"));
        assertThat(CheckpointFile.read(disk, "log-start-offset-checkpoint")).contains(List.of("orders 0 1"));
    }

    @ParameterizedTest
    @ValueSource(strings = {InventoryFile.NAME, InventoryFile.COPY_NAME})
    void noChangedBitOrCutOfOneFileTakesAnAppendedChange(String file) throws IOException {
        restart();
        for (long start = 2; start <= 3; start++) {
            harness.log.advanceLogStart(start);
            harness.checkpoint(3);
        }
        List<InventoryEntry> written = harness.directory.inventory().entries(LogFolder.State.IN_USE);
        byte[] content = AtomicFileIo.read(disk, file);
        assertThat(InventoryFile.parse(content).orElseThrow().blockCount()).isEqualTo(3);
        for (int bit = 0; bit < 8 * content.length; bit++) {
            byte[] changed = content.clone();
            changed[bit / 8] ^= (byte) (1 << (bit % 8));
            for (byte[] damaged : List.of(changed, Arrays.copyOf(content, bit / 8))) {
                AtomicFileIo.replace(disk, file, damaged);
                assertThat(InventoryStore.entriesIn(disk)).as("bit %d", bit).contains(written);
            }
        }
    }

    @Test
    void aStartLeavesOneBlock() throws IOException {
        harness.checkpoint(2);
        restart();
        assertThat(new InventoryStore(disk).read().isCompact()).isTrue();
        assertThat(harness.directory.checkpoints().highWatermark(NAME)).isEqualTo(2);
        assertThat(harness.directory.inventory().takeWarnings()).isEmpty();
    }

    @Test
    void aConversionKeepsTheCheckpointsAndTheLossesWhereverItIsInterrupted() throws IOException {
        TopicPartition gone = new TopicPartition("gone", 0);
        harness.directory
                .folders()
                .createPartition(gone, new TopicId(2, 2), FlushMode.COMMIT, LogHarness.SMALL)
                .abandon();
        harness.directory.folders().requireListed(gone);
        disk.crash(Loss.NONE, 0);
        UnconvertedLogDirectory.make(disk);
        disk.rename(gone.toString(), "elsewhere");
        disk.syncDirectory("");
        for (Loss loss : Loss.values()) {
            boolean isDone = false;
            for (int step = 1; !isDone; step++) {
                FaultyFileStore copy = disk.copy();
                LogDirectory first = LogDirectory.open(copy, "boot");
                copy.failAt(step, FaultyFileStore.Fault.POWER_CUT);
                isDone = catchThrowableOfType(IOException.class, first::beginWriting) == null;
                copy.crash(loss, step);
                copy.clearFault();

                LogDirectory next = LogDirectory.open(copy, "boot");
                next.beginWriting();
                assertThat(InventoryStore.entriesIn(copy).orElseThrow())
                        .as("step %d, loss %s", step, loss)
                        .extracting(log -> log.folder().partition(), InventoryEntry::offsets)
                        .containsExactlyInAnyOrder(
                                tuple(NAME, new InventoryEntry.Offsets(3, 3, 1)),
                                tuple(gone, new InventoryEntry.Offsets(0, 0, 0)));
                assertThat(next.inventory().missing()).hasSize(1);
            }
        }
    }

    @Test
    void aDirectoryWithoutAnIdentityKeepsItsInventory() throws IOException {
        disk.delete("meta.properties");
        CheckpointFile.replace(disk, "log-start-offset-checkpoint", List.of("orders 0 2"));
        restart();
        assertThat(harness.log.logStartOffset()).isOne();
    }

    @Test
    void theInventoryIsIgnoredAfterAnOlderVersionHasUsedTheDirectory() throws IOException {
        AtomicFileIo.replaceText(
                disk, "meta.properties", "version=1\ncluster.id=c\ndirectory.id=d\nbroker.id=1\nbroker.epoch=9");
        CheckpointFile.replace(disk, "log-start-offset-checkpoint", List.of("orders 0 2"));
        restart();
        assertThat(harness.log.logStartOffset()).isEqualTo(2);
    }

    /** A restored topic keeps its id, and a reassignment may bring a replica back. */
    @Test
    void aNewLogDoesNotInheritTheEntryThatADeletionOnAFullDiskHasLeft() throws IOException {
        harness.log.abandon();
        disk.capacityBytes(0);
        assertThat(harness.directory.folders().deletePartition(NAME, ID.topic()))
                .isTrue();
        disk.capacityBytes(Long.MAX_VALUE);
        harness.directory.folders().createPartition(NAME, ID.topic(), FlushMode.COMMIT, LogHarness.SMALL);
        restart();
        assertThat(harness.log.logEndOffset()).isZero();
        assertThat(harness.directory.checkpoints().highWatermark(NAME)).isZero();
    }

    private List<String> repairSourcesAfterAKill() throws IOException {
        disk.crash(Loss.NONE, 0);
        return LogDirectory.open(disk, "boot").setAsideLogs().repairSources(ID, Set.of());
    }

    private void restart() throws IOException {
        disk.crash(Loss.NONE, 0);
        harness.open(2_000);
    }
}
