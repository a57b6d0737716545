package io.lograft.broker.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lograft.broker.log.io.FaultyFileStore;
import io.lograft.broker.log.io.FileStore.OpenMode;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedChannelException;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A closed segment keeps no open file, and its readers do not notice. */
final class ClosedSegmentTest {
    private static final long HOUR_MS = Duration.ofHours(1).toMillis();

    private final FaultyFileStore store = new FaultyFileStore();
    private final PartitionFiles files = new PartitionFiles(store, "orders-0");

    @ParameterizedTest
    @ValueSource(ints = {10, 100})
    void onlyTheActiveSegmentsFilesStayOpen(int segments) throws IOException {
        LogHarness harness = LogHarness.created(store, LogHarness.SMALL);
        for (int i = 0; i < segments; i++) {
            harness.append(Compactions.batch("key", "v".repeat(700)), 1, 0);
        }
        harness.closeCleanly(segments);
        harness.open(0);
        harness.log.tick(0);
        assertThat(harness.log.segmentCount()).isEqualTo(segments);
        assertThat(store.openFiles()).hasSize(3);

        assertThat(Compactions.read(harness.log, 0, 10_000)).hasSize(segments);
        assertThat(harness.log.blocksToTick(HOUR_MS)).isTrue();
        harness.log.tick(HOUR_MS);

        assertThat(store.openFiles()).hasSize(3);
    }

    @Test
    void aFileStaysOpenUntilItsWritesAreDurable() throws IOException {
        SegmentFiles segment = written();

        segment.release();
        assertThat(store.openFiles()).containsExactly(segment.log().path());

        store.failAt(1, FaultyFileStore.Fault.IO_ERROR);
        assertThatThrownBy(segment.log()::force).isInstanceOf(IOException.class);
        segment.release();
        assertThat(store.openFiles()).hasSize(1);

        segment.force();
        segment.release();
        assertThat(store.openFiles()).isEmpty();
    }

    @Test
    void aReaderOfAReplacedSegmentGetsTheOldBytes() throws IOException {
        SegmentFiles segment = written();
        segment.force();
        segment.release();

        segment.discard(PartitionFiles.REPLACED_SUFFIX);
        SegmentFiles.create(files, 0, "").close();
        segment.release();

        assertThat(segment.log().read(ByteBuffer.allocate(10), 0)).isEqualTo(3);
    }

    @Test
    void aMissingFileIsNotMistakenForItsSuccessor() throws IOException {
        SegmentFiles segment = written();
        segment.force();
        segment.release();
        store.delete(segment.log().path());

        segment.discard(PartitionFiles.REPLACED_SUFFIX);
        store.open(segment.log().path(), OpenMode.REPLACE).close();

        assertThatThrownBy(segment.log()::sizeBytes).isInstanceOf(ClosedChannelException.class);
    }

    private SegmentFiles written() throws IOException {
        store.createDirectory(files.directory());
        SegmentFiles segment = SegmentFiles.create(files, 0, "");
        segment.log().write(0, ByteBuffer.allocate(3));
        return segment;
    }
}
