package io.lograft.broker.dump;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.record.BatchBuilder;
import io.lograft.record.BatchOptions;
import io.lograft.record.Compression;
import java.io.File;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Dumps beside a log that is written, rolled, flushed, checkpointed, truncated and shortened at its start. */
final class LiveDumpTest {
    private static final int ROUNDS = 15;

    @TempDir
    private File root;

    @Test
    void findsNoDamageWhileTheLogIsWritten() throws Exception {
        SampleDirectory sample = SampleDirectory.open(root);
        AtomicBoolean isDone = new AtomicBoolean();
        CompletableFuture<Integer> dumps = CompletableFuture.supplyAsync(() -> dumpUntil(isDone));
        int batch = 24;
        for (int round = 0; round < ROUNDS; round++) {
            for (int i = 0; i < 40; i++) {
                sample.append(batch++);
            }
            sample.flush();
            if (round % 3 == 1) {
                sample.checkpoint();
            }
            if (round % 4 == 2) {
                sample.orders.advanceLogStart(sample.orders.logEndOffset() - 300);
                for (var discarded : sample.orders.takeDiscarded()) {
                    discarded.run();
                }
            }
            if (round % 5 == 3) {
                sample.orders.truncateTo(sample.orders.logEndOffset() - 1, 1000);
            }
        }
        isDone.set(true);
        assertThat(dumps.get()).isPositive();
        sample.closeCleanly();
        assertThat(Dumps.verify(root).problems()).isZero();
    }

    @Test
    void zerosThatAnEarlierVersionHasWrittenAheadAreNotWorthAWord() throws IOException {
        SampleDirectory sample = SampleDirectory.open(root);
        sample.flush();
        String name = String.format(
                Locale.ROOT,
                "orders-0/%020d.log",
                sample.orders.segments().getLast().baseOffset());
        Path active = root.toPath().resolve(name);
        Files.write(active, new byte[5_000], StandardOpenOption.APPEND);
        assertThat(Dumps.verify(root).problems()).isZero();
        assertThat(Dumps.verify(root).kind("notice")).noneMatch(line -> line.contains("torn"));

        Files.write(active, new byte[] {1}, StandardOpenOption.APPEND);
        assertThat(Dumps.verify(root).kind("notice")).anyMatch(line -> line.contains("torn tail of 5001 bytes"));
        sample.closeCleanly();
    }

    @Test
    void aDumpThatIsSlowerThanTheBrokerEndsWhereTheFileEndedAtItsStart() throws IOException {
        BatchBuilder builder = new BatchBuilder(1 << 20);
        builder.append(0, null, new byte[40_000], List.of());
        byte[] batch = builder.build(BatchOptions.plain(Compression.NONE));
        int batchCount = 20;
        Path segment = root.toPath().resolve("00000000000000000000.log");
        Files.write(segment, batch);
        Files.write(segment, new byte[1_000], StandardOpenOption.APPEND);
        AtomicInteger shown = new AtomicInteger();
        try (RandomAccessFile broker = new RandomAccessFile(segment.toFile(), "rw");
                PrintStream out = new PrintStream(new OutputStream() {
                    private int written = 1;

                    @Override
                    public void write(int next) throws IOException {
                        if (next == '\n' && shown.incrementAndGet() < batchCount) {
                            broker.seek((long) written++ * batch.length);
                            broker.write(Arrays.copyOf(batch, batch.length + 1_000));
                        }
                    }
                })) {
            LogDump.run(new Dumps.Flags().forPath(segment.toString()), List.of(), List.of(), out);
        }
        assertThat(shown.get()).isBetween(2, batchCount / 2);
    }

    private int dumpUntil(AtomicBoolean isDone) {
        int count = 0;
        try {
            while (!isDone.get() || count == 0) {
                Dumps.Result result = Dumps.verify(root);
                assertThat(result.kind("problem")).as("dump %d", count).isEmpty();
                count++;
            }
        } catch (IOException failed) {
            throw new AssertionError("a dump failed", failed);
        }
        return count;
    }
}
