import io.lograft.client.Lograft;
import io.lograft.client.NewTopic;
import io.lograft.client.Producer;
import io.lograft.client.ProducerRecord;
import io.lograft.model.TopicPartition;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntFunction;
import java.util.stream.IntStream;

/** Fills a local cluster and times the requests of the console, for bench/console.sh. Arguments: PORT COUNT RUNS. */
final class ConsoleTimes {
    private static final int AT_A_TIME = 50;
    private static final List<String> PATHS = List.of(
            "api/cluster",
            "api/topics",
            "api/topics?sort=size&page=100",
            "api/topic?topic=topic-7",
            "api/records?topic=topic-7",
            "api/groups",
            "api/group?group=group-7",
            "api/moves",
            "api/events",
            "metrics?detail=topic");

    public static void main(String[] args) throws IOException {
        int port = Integer.parseInt(args[0]);
        int count = Integer.parseInt(args[1]);
        try (Lograft cluster = Lograft.connect("localhost:" + port)) {
            make("topics", count, i -> cluster.admin().createTopicAsync(NewTopic.of("topic-" + i).withReplication(1)));
            Producer producer = cluster.producer();
            make("records", count, i -> producer.send(ProducerRecord.of("topic-" + i, "a record")));
            make("groups", count, i -> cluster.admin()
                    .groups()
                    .alterAsync("group-" + i, Map.of(new TopicPartition("topic-" + i, 0), 0L)));
        }
        System.out.println("| request | median, ms | min | max | kB |\n|---|---|---|---|---|");
        for (String path : PATHS) {
            time("http://localhost:" + (port + 2) + "/", path, Integer.parseInt(args[2]));
        }
    }

    private static void make(String what, int count, IntFunction<CompletableFuture<?>> one) {
        long startNs = System.nanoTime();
        for (int from = 0; from < count; from += AT_A_TIME) {
            IntStream.range(from, Math.min(count, from + AT_A_TIME)).mapToObj(one).toList().forEach(CompletableFuture::join);
        }
        System.err.printf("%d %s in %.0f s%n", count, what, (System.nanoTime() - startNs) / 1e9);
    }

    private static void time(String server, String path, int runs) throws IOException {
        long[] ms = new long[runs];
        int bytes = 0;
        for (int run = 0; run < runs; run++) {
            long startNs = System.nanoTime();
            try (InputStream answer = URI.create(server + path).toURL().openStream()) {
                bytes = answer.readAllBytes().length;
            }
            ms[run] = (System.nanoTime() - startNs) / 1_000_000;
        }
        Arrays.sort(ms);
        System.out.printf("| `/%s` | %d | %d | %d | %.1f |%n", path, ms[runs / 2], ms[0], ms[runs - 1], bytes / 1e3);
    }
}
