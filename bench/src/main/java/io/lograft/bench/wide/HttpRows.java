package io.lograft.bench.wide;

import static io.lograft.bench.wide.RowClients.VALUES;
import static io.lograft.bench.wide.RowFixtures.PARTITIONS;
import static io.lograft.bench.wide.WideRow.CALLS;
import static io.lograft.bench.wide.WideRow.RECORDS;
import static io.lograft.bench.wide.WideRow.own;

import io.lograft.bench.cluster.BenchHttpConnection;
import io.lograft.bench.run.BenchCase;
import io.lograft.bench.run.BenchTrial;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** The rows that write and read records over HTTP. Kafka has no such interface, so its protocol on Lograft is the baseline. */
final class HttpRows {
    private static final int BATCH = 500;
    private static final int THREADS = 8;

    /** One request of a thread. It returns how many records or calls that counts for. */
    interface Request {
        long send(BenchHttpConnection http) throws Exception;
    }

    private HttpRows() {}

    static List<WideRow> all() {
        return List.of(
                own("HTTP, one writer of single records", CALLS, single(1))
                        .beside("a producer", WriteRows.synchronous(1)),
                own("HTTP, 64 writers of single records", CALLS, single(64))
                        .beside("64 producers", WriteRows.synchronous(64)),
                own(
                                "HTTP, 8 writers of 500 lines",
                                RECORDS,
                                batches("/records?split=lines", "text/plain", "%2$s\n", "", "%s"))
                        .beside("kcat", CommandRows.produce(200, CommandRows.Tool.KCAT))
                        .needing(OutsideProgram.KCAT),
                own(
                                "HTTP, 8 writers of 500 records in the REST Proxy's format",
                                RECORDS,
                                batches(
                                        "",
                                        "application/vnd.kafka.json.v2+json",
                                        "{\"key\":\"k%d\",\"value\":%s}",
                                        ",",
                                        "{\"records\":[%s]}"))
                        .beside("kcat", CommandRows.produce(200, CommandRows.Tool.KCAT))
                        .needing(OutsideProgram.KCAT),
                own("HTTP, 8 readers of 500 records", RECORDS, HttpRows::read)
                        .beside("one consumer", ReadRows::backlog));
    }

    /** Repeats a request on so many connections to a listener, which are spread over the brokers. */
    static long repeat(BenchTrial trial, String listener, int threads, Request request) throws Exception {
        return RowLoads.repeat(trial, threads, thread -> {
            BenchHttpConnection http = trial.closeAtEnd(trial.lograft().connect(listener, 1 + thread % 3));
            return () -> request.send(http);
        });
    }

    private static BenchCase.Steps single(int threads) {
        return trial -> {
            String topic = RowFixtures.topic(trial);
            RowLoads.writing(
                    trial,
                    topic,
                    () -> repeat(trial, "rest", threads, http -> {
                        int number = ThreadLocalRandom.current().nextInt(1_000_000);
                        http.post(
                                "/topics/" + topic + "/records?key=k" + number,
                                "application/json",
                                VALUES.value(number));
                        return 1;
                    }));
        };
    }

    /** The format of a record gets its number and its value, and that of the body gets the joined records. */
    private static BenchCase.Steps batches(
            String path, String type, String recordFormat, String separator, String bodyFormat) {
        return trial -> {
            String topic = trial.newTopic(PARTITIONS, Map.of());
            String records = IntStream.range(0, BATCH)
                    .mapToObj(i -> recordFormat.formatted(i, new String(VALUES.value(i), StandardCharsets.UTF_8)))
                    .collect(Collectors.joining(separator));
            byte[] body = bodyFormat.formatted(records).getBytes(StandardCharsets.UTF_8);
            RowLoads.writing(
                    trial,
                    topic,
                    () -> repeat(trial, "rest", THREADS, http -> {
                        http.post("/topics/" + topic + path, type, body);
                        return BATCH;
                    }));
        };
    }

    private static void read(BenchTrial trial) throws Exception {
        RowFixtures.Filled backlog = RowFixtures.backlog(trial);
        repeat(trial, "rest", THREADS, http -> {
            int partition = ThreadLocalRandom.current().nextInt(PARTITIONS);
            int offset = ThreadLocalRandom.current().nextInt(backlog.count() / PARTITIONS / 2);
            BenchHttpConnection.Response response = http.get("/topics/" + backlog.topic() + "/partitions/" + partition
                    + "/records?max_records=" + BATCH + "&offset=" + offset);
            long count = Long.parseLong(response.headers().get("lograft-next-offset")) - offset;
            RowLoads.check(response.text().length() >= count * VALUES.value(0).length, "a response lacks records");
            return count;
        });
    }
}
