package io.lograft.broker.log.buffer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.lograft.broker.log.buffer.BufferedLogFile.Route;
import io.lograft.broker.log.io.AtomicFileIo;
import io.lograft.broker.log.io.DiskFault;
import io.lograft.broker.log.io.DiskFullException;
import io.lograft.broker.log.io.FaultyFileStore;
import io.lograft.broker.log.io.FileStore;
import io.lograft.broker.log.io.FileSystemKind;
import io.lograft.broker.log.io.LogFile;
import io.lograft.testing.TestSeeds;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A buffered file behaves like a plain one, whatever the disk can do, and its pool tells when it may not. */
final class BufferedLogFileTest {
    private static final String NAME = "segment";
    private static final int MIB = 1 << 20;

    @TempDir
    private Path root;

    private FileStore store;
    private WriteBufferPool pool;
    private BufferedLogFile file;

    private void open(FileStore on) throws IOException {
        store = on;
        pool = new WriteBufferPool(store);
        pool.configure(WriteBufferConfig.of(MIB));
        file = new BufferedLogFile(store.open(NAME, FileStore.OpenMode.REPLACE));
    }

    private FaultyFileStore openInMemory() throws IOException {
        FaultyFileStore disk = new FaultyFileStore();
        open(disk);
        return disk;
    }

    @ParameterizedTest
    @EnumSource
    @Tag("seeded")
    void anyOrderOfOperationsGivesTheBytesOfAPlainFile(FileSystemKind kind) throws IOException {
        for (long seed : TestSeeds.of(4).toArray()) {
            open(kind.storeAt(root));
            Random random = new Random(seed);
            byte[] expected = new byte[8 * MIB];
            int size = 0;
            boolean hasBuffered = false;
            while (size < 6 * MIB) {
                size = change(random, expected, size);
                hasBuffered |= store.sizeBytes(NAME) < size;
                assertThat(store.sizeBytes(NAME) == size || store.exists(WriteBufferPool.MARKER))
                        .as("the marker exists while the file lacks bytes, with seed %d", seed)
                        .isTrue();
                assertThat(file.sizeBytes()).isEqualTo(size);
                int from = Math.max(0, size + 100 - random.nextInt(1 << random.nextInt(20)));
                assertRead(expected, size, from, random.nextInt(1 << random.nextInt(20)));
            }
            file.close();

            assertThat(hasBuffered).isEqualTo(kind.reservesAt(root));
            assertThat(Arrays.mismatch(AtomicFileIo.read(store, NAME), Arrays.copyOf(expected, size)))
                    .as("the first wrong byte, with seed %d", seed)
                    .isNegative();
            assertThat(pool.usedBytes()).isZero();
            assertThat(store.exists(WriteBufferPool.MARKER)).isFalse();
        }
    }

    /** Returns the new size. */
    private int change(Random random, byte[] expected, int size) throws IOException {
        switch (random.nextInt(40)) {
            case 0, 1, 2, 3 -> file.reserve(pool, size + random.nextInt(2 * MIB));
            case 4, 5, 6 -> file.writeBack();
            case 7, 8 -> {
                file.force();
                assertThat(store.sizeBytes(NAME)).isEqualTo(size);
            }
            case 9 -> file.stopBuffering();
            case 10 -> {
                int kept = Math.max(0, size - random.nextInt(10_000));
                file.truncate(kept);
                return kept;
            }
            case 11 -> {
                int position = Math.max(0, size - random.nextInt(10_000));
                file.write(position, fill(random, expected, position, Math.min(4, size - position)));
            }
            default -> {
                int count =
                        random.nextInt(10) == 0 ? 4_096 - size % 4_096 : 1 + random.nextInt(1 << random.nextInt(20));
                Route route = random.nextInt(4) == 0
                        ? (random.nextBoolean() ? Route.CACHED : Route.UNBUFFERED)
                        : Route.DIRECT;
                file.append(size, fill(random, expected, size, count), route);
                return size + count;
            }
        }
        return size;
    }

    private static ByteBuffer fill(Random random, byte[] expected, int position, int count) {
        byte[] bytes = new byte[count];
        random.nextBytes(bytes);
        System.arraycopy(bytes, 0, expected, position, count);
        return ByteBuffer.wrap(bytes);
    }

    private void assertRead(byte[] expected, int size, int from, int count) throws IOException {
        ByteBuffer target = ByteBuffer.allocate(3 + count).position(3);
        int wanted = Math.clamp(size - from, 0, count);

        assertThat(file.read(target, from)).isEqualTo(wanted);
        assertThat(target.flip().position(3).mismatch(ByteBuffer.wrap(expected, from, wanted)))
                .as("the first wrong byte of %d at %d", wanted, from)
                .isNegative();
    }

    /** A broken invariant is no {@link IOException}, and so fails this test. */
    @ParameterizedTest
    @EnumSource(names = {"DISK_FULL", "IO_ERROR"})
    @Tag("seeded")
    void noFailedOperationBreaksAnInvariantOrLosesAnAppendUnnoticed(FaultyFileStore.Fault fault) throws IOException {
        int failureCount = 0;
        for (long seed : TestSeeds.of(100).toArray()) {
            FaultyFileStore disk = openInMemory();
            pool.configure(new WriteBufferConfig(2_048, 64));
            Random random = new Random(seed);
            byte[] expected = new byte[32_768];
            int size = 0;
            for (int step = 0; step < 150; step++) {
                if (random.nextInt(4) == 0) {
                    disk.failAt(1 + random.nextInt(3), fault);
                }
                try {
                    size = changeALittle(random, expected, size);
                } catch (IOException injected) {
                    failureCount++;
                }
                // A failed append may have left a part of itself behind the end.
                int from = random.nextInt(size + 1);
                assertRead(expected, size, from, size - from);
            }

            disk.failAt(1 + random.nextInt(3), fault);
            Throwable failedClose = catchThrowable(file::close);
            assertThat(pool.usedBytes()).as("the memory with seed %d", seed).isZero();
            if (failedClose != null) {
                assertThat(failedClose).isInstanceOf(IOException.class);
            }
            if (catchThrowable(pool::requireNoLoss) == null) {
                assertThat(Arrays.copyOf(AtomicFileIo.read(disk, NAME), size))
                        .as("the file with seed %d", seed)
                        .isEqualTo(Arrays.copyOf(expected, size));
            } else {
                assertThat(failedClose).isNotNull();
                assertThat(disk.exists(WriteBufferPool.MARKER)).isTrue();
            }
        }
        assertThat(failureCount).isPositive();
    }

    /** Returns the new size. After a failure the old size holds. */
    private int changeALittle(Random random, byte[] expected, int size) throws IOException {
        switch (random.nextInt(16)) {
            case 0, 1, 2 -> file.reserve(pool, size + random.nextInt(4_000));
            case 3, 4 -> file.writeBack();
            case 5, 6 -> file.force();
            case 7 -> file.stopBuffering();
            case 8 -> file.truncate(size);
            default -> {
                int count = 1 + random.nextInt(200);
                Route route =
                        random.nextBoolean() ? Route.DIRECT : random.nextInt(4) == 0 ? Route.UNBUFFERED : Route.CACHED;
                file.append(size, fill(random, expected, size, count), route);
                return size + count;
            }
        }
        return size;
    }

    @Test
    void aPageThatAFailedDirectWriteHasSpoiltIsWrittenAgainAfterTheFallbackFailsToo() throws IOException {
        FaultyFileStore disk = new FaultyFileStore();
        open(FileSystemKind.refusingDirectWrites(disk));
        byte[] expected = new byte[MIB / 2];
        Random random = new Random(1);
        file.reserve(pool, MIB);
        file.append(0, fill(random, expected, 0, 100), Route.DIRECT);
        file.force();
        file.append(100, fill(random, expected, 100, expected.length - 100), Route.DIRECT);

        // The second operation is the fallback. This disk does half of a failed write, which a real one need not.
        disk.failAt(2, FaultyFileStore.Fault.IO_ERROR);
        assertThatThrownBy(file::force).isInstanceOf(IOException.class);
        try (LogFile plain = disk.open(NAME, FileStore.OpenMode.WRITE)) {
            plain.write(0, ByteBuffer.allocate(100));
        }
        file.close();

        assertThat(Arrays.mismatch(AtomicFileIo.read(disk, NAME), expected)).isNegative();
    }

    @Test
    void appendsReadsAndDirectWritesMayOverlap() throws Exception {
        assumeTrue(FileSystemKind.THIS_MACHINE.reservesAt(root), "this file system cannot reserve space");
        open(FileSystemKind.THIS_MACHINE.storeAt(root));
        byte[] expected = new byte[24 * MIB];
        new Random(1).nextBytes(expected);
        AtomicInteger size = new AtomicInteger();
        Callable<Void> appender = () -> {
            Random random = new Random(2);
            for (int at = 0; at < expected.length; at = size.get()) {
                int count = Math.min(expected.length - at, 1 + random.nextInt(30_000));
                file.append(at, ByteBuffer.wrap(expected, at, count), Route.DIRECT);
                size.addAndGet(count);
                assertRead(expected, at + count, at, count);
            }
            return null;
        };
        Callable<Void> flusher = () -> {
            for (int round = 0; size.get() < expected.length; round++) {
                file.reserve(pool, size.get() + 4L * MIB);
                file.writeBack();
                if (round % 5 == 0) {
                    file.force();
                }
                if (round % 17 == 16) {
                    file.stopBuffering();
                }
            }
            return null;
        };
        Callable<Void> reader = () -> {
            Random random = new Random(3);
            for (int end = size.get(); end < expected.length; end = size.get()) {
                int from = Math.max(0, end - random.nextInt(400_000));
                assertRead(expected, end, from, end - from);
            }
            return null;
        };

        ExecutorService threads = Executors.newFixedThreadPool(3);
        try {
            List<Future<Void>> others = List.of(threads.submit(flusher), threads.submit(reader));
            threads.submit(appender).get();
            for (Future<Void> other : others) {
                other.get();
            }
        } finally {
            size.set(expected.length);
            threads.close();
        }
        file.close();

        assertThat(Arrays.mismatch(AtomicFileIo.read(store, NAME), expected)).isNegative();
    }

    @ParameterizedTest
    @ValueSource(ints = {MIB / 2, 4 * MIB})
    void whileADirectWriteHangsEveryAppendThatWouldWaitSaysSo(int reservedBytes) throws Exception {
        CompletableFuture<Void> hasBegun = new CompletableFuture<>();
        CompletableFuture<Void> mayEnd = new CompletableFuture<>();
        open(FileSystemKind.withHookInDirectWrites(new FaultyFileStore(), () -> {
            hasBegun.complete(null);
            mayEnd.join();
        }));
        file.reserve(pool, reservedBytes);
        file.append(0, ByteBuffer.allocate(10_000), Route.DIRECT);
        int size = 10_000;

        try (ExecutorService flushThread = Executors.newSingleThreadExecutor()) {
            Future<?> writeBack = flushThread.submit(() -> {
                file.writeBack();
                return null;
            });
            hasBegun.join();
            mayEnd.completeOnTimeout(null, 1, TimeUnit.MINUTES);
            for (; !file.blocksToAppend(size, 10_000) && !mayEnd.isDone(); size += 10_000) {
                file.append(size, ByteBuffer.allocate(10_000), Route.DIRECT);
            }
            assertThat(mayEnd.complete(null)).as("no append has waited").isTrue();
            writeBack.get();
        }

        assertThat(size).isGreaterThan(Math.min(reservedBytes, MIB) * 3 / 4);
    }

    @Test
    void aFullDiskRefusesTheFirstAppendBeyondTheReservationAndTakesAllBefore() throws IOException {
        FaultyFileStore disk = openInMemory();
        assertThat(file.reserve(pool, 1_000)).isTrue();
        disk.capacityBytes(1_000);

        file.append(0, ByteBuffer.allocate(1_000), Route.DIRECT);
        assertThat(file.reserve(pool, 2_000)).isFalse();
        assertThatThrownBy(() -> file.append(1_000, ByteBuffer.allocate(1), Route.DIRECT))
                .isInstanceOf(DiskFullException.class);

        file.force();
        assertThat(disk.sizeBytes(NAME)).isEqualTo(1_000);
    }

    @Test
    void aNearlyFullDiskKeepsItsSpaceForRecords() throws IOException {
        FaultyFileStore disk = openInMemory();
        disk.capacityBytes(4_000);

        assertThat(file.reserve(pool, 3_001)).isFalse();
        assertThat(file.reserve(pool, 3_000)).isTrue();
        file.stopBuffering();
        assertThat(disk.usableBytes()).isEqualTo(4_000);
    }

    @Test
    void aFailedWriteKeepsTheBytesForTheNextOne() throws IOException {
        FaultyFileStore disk = openInMemory();
        file.reserve(pool, MIB);
        file.append(0, ByteBuffer.wrap(new byte[] {1, 2, 3, 4}), Route.CACHED);

        disk.failAt(1, FaultyFileStore.Fault.IO_ERROR);
        assertThatThrownBy(file::stopBuffering).hasMessageContaining("input/output error");
        assertThat(disk.exists(WriteBufferPool.MARKER)).isTrue();
        file.force();

        assertThat(AtomicFileIo.read(disk, NAME)).containsExactly(1, 2, 3, 4);
    }

    @Test
    void aCloseThatLosesAppendsFailsTheDirectoryAndLeavesTheMarker() throws IOException {
        FaultyFileStore disk = openInMemory();
        file.reserve(pool, MIB);
        file.append(0, ByteBuffer.allocate(100), Route.CACHED);

        disk.failAt(1, FaultyFileStore.Fault.IO_ERROR);
        assertThatThrownBy(file::close).hasMessageContaining("input/output error");
        pool.lossesReported();

        assertThat(disk.openFiles()).isEmpty();
        assertThat(pool.usedBytes()).isZero();
        assertThat(disk.exists(WriteBufferPool.MARKER)).isTrue();
        assertThatThrownBy(pool::requireNoLoss).matches(BufferedLogFileTest::failsDirectory);
        assertThatThrownBy(file::force).hasMessageContaining("without its last appends");
        assertThatThrownBy(file::force).matches(BufferedLogFileTest::failsDirectory);
    }

    private static boolean failsDirectory(Throwable failure) {
        return DiskFault.of((IOException) failure) == DiskFault.DIRECTORY;
    }

    @Test
    void theMarkerOfAKilledProcessStaysUntilItsLossIsReported() throws IOException {
        FaultyFileStore disk = openInMemory();
        file.reserve(pool, MIB);
        for (int start = 0; start < 2; start++) {
            disk.crash(FaultyFileStore.Loss.NONE, 0);
            open(disk);
            assertThat(pool.wasInUseAtStart()).isTrue();
            assertThat(file.reserve(pool, MIB)).isFalse();
        }

        pool.lossesReported();
        assertThat(new WriteBufferPool(disk).wasInUseAtStart()).isFalse();

        assertThat(file.reserve(pool, MIB)).isTrue();
        pool.lossesReported();
        assertThat(new WriteBufferPool(disk).wasInUseAtStart())
                .as("after a second registration")
                .isTrue();
    }
}
