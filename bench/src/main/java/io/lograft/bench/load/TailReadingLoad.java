package io.lograft.bench.load;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;

/**
 * A benchmark workload in which one producer writes as fast as several consumers read. The producer waits for the
 * slowest of them, so that they stay at the tail of the topic.
 */
public final class TailReadingLoad {
    /** The producer may be so many records of 1 KiB ahead, which is the size of the buffer of Kafka's producer. */
    private static final int LEAD_RECORDS_MAX = 32 << 10;

    private static final long PAUSE_NS = 1_000_000;

    private final BenchClientAdapter.Writer writer;
    private final List<BenchClientAdapter.Reader> readers;
    private final List<AtomicLong> readCounts;
    private volatile long writtenCount = Long.MAX_VALUE;
    private volatile boolean hasFailed;

    /** The count of the slowest consumer, when the producer last looked. */
    private long slowestCount;

    /** Returns once all clients are connected. The readers must begin at the start of the writer's empty topic. */
    public TailReadingLoad(BenchClientAdapter.Writer writer, List<BenchClientAdapter.Reader> readers) throws Exception {
        this.writer = writer;
        this.readers = readers;
        readCounts = readers.stream().map(reader -> new AtomicLong()).toList();
        writer.sendAndWait(BenchPayload.KIB.value(0));
        for (BenchClientAdapter.Reader reader : readers) {
            MaxThroughputLoad.read(reader, 1);
        }
    }

    /** Writes until the count or the time is reached, and returns the count once each reader has all records. */
    public long run(long countMax, Duration timeMax) throws Exception {
        List<Callable<Void>> tasks = new ArrayList<>();
        tasks.add(endingAllOnFailure(() -> write(countMax, timeMax)));
        for (int i = 0; i < readers.size(); i++) {
            BenchClientAdapter.Reader reader = readers.get(i);
            AtomicLong count = readCounts.get(i);
            tasks.add(endingAllOnFailure(() -> read(reader, count)));
        }
        MaxThroughputLoad.runInParallel(tasks);
        return writtenCount;
    }

    private void write(long countMax, Duration timeMax) throws Exception {
        writtenCount = MaxThroughputLoad.write(writer, this::valueOnceReadersAreNear, countMax, timeMax) + 1;
        // One more record wakes the readers that had all others before they could know the count.
        writer.sendAndWait(BenchPayload.KIB.value(0));
    }

    private byte[] valueOnceReadersAreNear(long number) {
        while (number - slowestCount > LEAD_RECORDS_MAX && !hasFailed) {
            slowestCount = readCounts.stream().mapToLong(AtomicLong::get).min().orElseThrow();
            if (number - slowestCount > LEAD_RECORDS_MAX) {
                LockSupport.parkNanos(PAUSE_NS);
            }
        }
        return BenchPayload.KIB.value(number);
    }

    private void read(BenchClientAdapter.Reader reader, AtomicLong count) {
        long[] read = {0};
        while (read[0] < writtenCount && !hasFailed) {
            reader.poll(value -> read[0]++);
            count.set(read[0]);
        }
    }

    private Callable<Void> endingAllOnFailure(FixedRateLoad.Phase task) {
        return () -> {
            try {
                task.run();
                return null;
            } catch (Exception e) {
                hasFailed = true;
                throw e;
            }
        };
    }
}
