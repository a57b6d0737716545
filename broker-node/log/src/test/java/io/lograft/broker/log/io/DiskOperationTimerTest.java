package io.lograft.broker.log.io;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.lang.reflect.Method;
import java.nio.ByteBuffer;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

final class DiskOperationTimerTest {
    private long nowMs;
    private final DiskOperationTimer timer = new DiskOperationTimer(() -> nowMs);

    private void fsyncEachSecond(int seconds, long tookMs) {
        for (int i = 0; i < seconds; i++) {
            nowMs = (nowMs / 1_000 + 1) * 1_000;
            DiskOperationTimer.Running fsync = timer.begin(DiskOperationTimer.Kind.FSYNC, 0);
            nowMs += tookMs;
            fsync.end();
        }
    }

    @Test
    void theOldestOperationIsNamedUntilItEnds() {
        DiskOperationTimer.Running write = timer.begin(DiskOperationTimer.Kind.WRITE, 0);
        nowMs = 1_000;
        timer.begin(DiskOperationTimer.Kind.READ, 0);
        nowMs = 4_000;
        assertThat(timer.read()).isEqualTo(new DiskOperationTimer.Reading("a write", 4_000, -1, 0));
        write.end();
        assertThat(timer.read()).isEqualTo(new DiskOperationTimer.Reading("a read", 3_000, -1, 0));
    }

    @Test
    void aLargeFsyncGetsTheTimeThatItsBytesNeed() {
        timer.begin(DiskOperationTimer.Kind.FSYNC, 200_000_000);
        nowMs = 11_000;
        assertThat(timer.read().oldestMs()).isEqualTo(1_000);
    }

    @Test
    void theUsualTimeIgnoresAShortPeakFollowsALastingChangeAndExpires() {
        fsyncEachSecond(9, 2);
        fsyncEachSecond(4, 200);
        assertThat(timer.read().fsyncMs()).isEqualTo(2);
        fsyncEachSecond(1, 200);
        assertThat(timer.read().fsyncMs()).isEqualTo(200);
        nowMs += 9_000;
        assertThat(timer.read().fsyncMs()).isEqualTo(-1);
    }

    @Test
    void theStoreCountsFlushedBytesAndEndsAnOperationThatFails() throws IOException {
        FileStore store = new TimedFileStore(new FaultyFileStore(), timer);
        try (LogFile file = store.open("log", FileStore.OpenMode.REPLACE)) {
            file.write(0, ByteBuffer.allocate(900));
            file.force();
        }
        assertThatThrownBy(() -> store.open("missing", FileStore.OpenMode.READ)).isInstanceOf(IOException.class);
        assertThat(timer.read()).isEqualTo(new DiskOperationTimer.Reading("", 0, -1, 100));
    }

    /** An inherited default would silently replace what the real store does. */
    @Test
    void theStorePassesEveryMethodOn() throws IOException {
        try (LogFile file = new TimedFileStore(new FaultyFileStore(), timer).open("log", FileStore.OpenMode.REPLACE)) {
            assertThat(TimedFileStore.class.getMethods()).noneMatch(Method::isDefault);
            assertThat(file.getClass().getMethods()).noneMatch(Method::isDefault);
        }
    }

    @Test
    void aWriteThatBypassesThePageCacheCountsForItsFsync() throws IOException {
        assertThat(fsyncMsWithSlowWrites(FileStore.OpenMode.REPLACE)).isZero();
        assertThat(fsyncMsWithSlowWrites(FileStore.OpenMode.REPLACE_DIRECT)).isEqualTo(500);
    }

    /** The clock runs only during writes. */
    private long fsyncMsWithSlowWrites(FileStore.OpenMode mode) throws IOException {
        AtomicLong stepMs = new AtomicLong();
        DiskOperationTimer slow = new DiskOperationTimer(() -> nowMs += stepMs.get());
        try (LogFile file = new TimedFileStore(new FaultyFileStore(), slow).open("journal", mode)) {
            for (int i = 0; i < 5; i++) {
                stepMs.set(500);
                file.write(0, DirectIo.allocate(DirectIo.PAGE_BYTES));
                stepMs.set(0);
                file.force();
            }
        }
        return slow.read().fsyncMs();
    }
}
