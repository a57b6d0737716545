package io.lograft.bench.cases;

import io.lograft.bench.cluster.BenchEnvironment;
import io.lograft.bench.run.BenchTrial;
import io.lograft.client.Producer;
import io.lograft.client.ProducerOptions;
import io.lograft.client.ProducerRecord;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Random;
import java.util.stream.LongStream;

/**
 * The benchmark case in which {@code lograft table run --upsert}, with its default heap size, commits changes to a large
 * table. Each figure is the time of a whole run with {@code --until-end}, so it includes the start of a cold JVM.
 */
final class IcebergUpsertBenchmark {
    private static final int CHANGES = 10_000;

    private final BenchTrial trial;
    private final String topic;
    private final Path work;
    private final Random random = new Random(1);

    private IcebergUpsertBenchmark(BenchTrial trial) throws Exception {
        this.trial = trial;
        topic = IcebergTableBenchmark.topicOfOrders(trial);
        work = trial.workbench().newDirectory("table");
    }

    static void commits(BenchTrial trial, long rows) throws Exception {
        new IcebergUpsertBenchmark(trial).measure(trial.options().scaled(rows));
    }

    private void measure(long rows) throws Exception {
        run("all rows, s", LongStream.range(0, rows), "1h");
        run("no change, s", LongStream.empty(), "0");
        run("10,000 changes to the newest tenth of the keys, s", random.longs(CHANGES, rows - rows / 10, rows), "0");
        run("10,000 changes to any keys, s", random.longs(CHANGES, 0, rows), "0");
        run("changes to a tenth of the keys, s", random.longs(rows / 10, 0, rows), "0");
        run("then 10,000 changes to any keys, s", random.longs(CHANGES, 0, rows), "0");
        run(
                "changes to 2 % of the keys, and the upkeep that rewrites the table, s",
                random.longs(rows / 50, 0, rows), "1h");
        trial.figure("most heap after a collection, MiB", IcebergTableBenchmark.heapMibIn(work));
        BenchEnvironment.delete(work);
    }

    private void run(String figure, LongStream keys, String upkeepInterval) throws Exception {
        try (Producer producer =
                trial.sdk().cluster().producer(ProducerOptions.builder().build())) {
            keys.forEach(key -> producer.send(ProducerRecord.of(
                    topic,
                    ByteBuffer.allocate(Long.BYTES).putLong(key).array(),
                    IcebergTableBenchmark.order(random, key))));
            producer.flush();
            if (producer.stats().failed() > 0) {
                throw new IOException(producer.stats().failed() + " records were not written");
            }
        }
        long startNs = System.nanoTime();
        IcebergTableBenchmark.writeTable(trial, topic, work, "--upsert", "--upkeep-interval", upkeepInterval);
        trial.figure(figure, (System.nanoTime() - startNs) / 1e9);
    }
}
