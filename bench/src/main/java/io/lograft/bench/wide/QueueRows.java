package io.lograft.bench.wide;

import static io.lograft.bench.wide.WideRow.CALLS;
import static io.lograft.bench.wide.WideRow.RECORDS;
import static io.lograft.bench.wide.WideRow.both;
import static io.lograft.bench.wide.WideRow.own;

import io.lograft.bench.load.BenchClientAdapter;
import io.lograft.bench.load.KafkaLoadDriver;
import io.lograft.bench.run.BenchCase;
import io.lograft.bench.run.BenchTrial;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiFunction;
import org.apache.kafka.common.config.ConfigResource;

/** The rows in which workers that do nothing take the backlog from a new queue. Kafka has no order by key. */
final class QueueRows {
    private static final Map<String, String> BY_KEY = Map.of("share.order", "key");

    private QueueRows() {}

    static List<WideRow> all() {
        BenchCase.Steps plain = workers(Map.of());
        return List.of(
                both("three share consumers", RECORDS, plain),
                own("three share consumers, ours ordered by key", RECORDS, shareConsumers(3, BY_KEY, Map.of()))
                        .besideKafka(plain),
                both(
                        "eight share consumers, one record at a time",
                        CALLS,
                        shareConsumers(
                                8, Map.of(), Map.of("max.poll.records", 1, "share.acquire.mode", "record_limit"))),
                own("three workers of the SDK", RECORDS, plain).besideKafka(plain),
                own("three workers of the SDK, ours ordered by key", RECORDS, workers(BY_KEY))
                        .besideKafka(plain));
    }

    private static BenchCase.Steps workers(Map<String, String> queueSettings) {
        return trial -> take(trial, 3, queueSettings, trial.driver()::worker);
    }

    private static BenchCase.Steps shareConsumers(
            int count, Map<String, String> queueSettings, Map<String, Object> settings) {
        return trial -> {
            KafkaLoadDriver client = trial.kafkaClient();
            take(trial, count, queueSettings, (topic, queue) -> {
                Map<String, Object> all = new HashMap<>(settings);
                all.put("group.id", queue);
                return client.worker(topic, all);
            });
        };
    }

    private static void take(
            BenchTrial trial,
            int workers,
            Map<String, String> settings,
            BiFunction<String, String, BenchClientAdapter.Reader> open)
            throws Exception {
        RowFixtures.Filled backlog = RowFixtures.backlog(trial);
        String queue = trial.newName();
        RowClients.configure(trial, ConfigResource.Type.GROUP, queue, "share.auto.offset.reset", "earliest");
        for (Map.Entry<String, String> setting : settings.entrySet()) {
            RowClients.configure(trial, ConfigResource.Type.GROUP, queue, setting.getKey(), setting.getValue());
        }
        // The round ends before the first workers run out of records.
        RowLoads.repeat(trial, workers, backlog.count() * 3L / 4, _ -> {
            BenchClientAdapter.Reader worker = trial.closeAtEnd(open.apply(backlog.topic(), queue));
            return () -> {
                long[] taken = {0};
                worker.poll(_ -> taken[0]++);
                return taken[0];
            };
        });
    }
}
