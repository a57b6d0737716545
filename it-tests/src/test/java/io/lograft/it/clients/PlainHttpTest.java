package io.lograft.it.clients;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.client.Lograft;
import io.lograft.it.fixtures.ClusterProcesses;
import io.lograft.it.fixtures.Curl;
import io.lograft.it.fixtures.Eventually;
import io.lograft.it.fixtures.Operator;
import io.lograft.it.fixtures.SharedCluster;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** curl and a log shipper at the rest:// listeners of three brokers. */
@Tag("clients")
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class PlainHttpTest {
    private static final String JSON = "Content-Type: application/vnd.kafka.json.v2+json";
    private static final int ROUNDS = 20;
    private static final int LINES = 200;

    @RegisterExtension
    final SharedCluster shared = SharedCluster.forOneClass(
            3, "offsets.topic.num.partitions=1", "share.coordinator.state.topic.num.partitions=1");

    private ClusterProcesses brokers;
    private Operator operator;

    @BeforeEach
    void findBrokers() {
        brokers = shared.brokers();
        operator = new Operator(brokers);
    }

    @Test
    void anyBrokerWritesAndReads() throws Exception {
        operator.runs("topic create orders -p 1 -r 3");
        String named = "/topics/orders?producer=till&sequence=1";
        String batch = "{\"records\":[{\"value\":{\"cups\":1}},{\"value\":{\"cups\":2}}]}";
        String read = "/topics/orders/partitions/0/records?offset=";

        curl(1).post("/topics/orders/records?key=42", "two coffees").assertIs(200, "\"offset\":0");
        curl(2).with("-H", JSON).post(named, batch).assertIs(200, "\"next_sequence\":3", "\"offset\":2");
        curl(3).with("-H", JSON).post(named, batch).assertIs(200, "\"duplicate\":true");

        assertThat(values("orders")).containsExactly("two coffees", "{\"cups\":1}", "{\"cups\":2}");
        curl(1).get("/topics").assertIs(200, "\"orders\"");
        curl(2).get(read + "0").assertIs(200, "\"key\":42,\"value\":\"two coffees\"");
        curl(3).get(read + "3").assertIs(200, "[]");
        curl(3).get(read + "4").assertIs(400, "OFFSET_OUT_OF_RANGE", "\"log_start_offset\":0,\"end_offset\":3");
        curl(3).get(read + "latest").assertIs(200, "[]");
        curl(3).get(read + "earliest&format=text").assertIs(200, "\"key\":\"42\"");
        curl(2).get("/topics/orders/partitions/0/offsets").assertIs(200, "\"end_offset\":3");
        curl(2).get("/readyz").assertIs(200);
        curl(1).post("/topics/absent/records", "x").assertIs(404, "40401");
        try (ExecutorService thread = Executors.newSingleThreadExecutor()) {
            Future<Curl.Answer> waiting = thread.submit(() -> curl(1).get(read + "3&timeout=30000"));
            curl(2).post("/topics/orders/records", "tea").assertIs(200);
            waiting.get().assertIs(200, "tea");
        }
        assertThat(new Curl("http://" + brokers.httpAddress(1), List.of())
                        .get("/metrics")
                        .body())
                .contains("lograft_requests_total{protocol=\"rest\",request=\"WriteBody\"}");
    }

    @Test
    void aRefusedRequestWritesNoRecord() throws Exception {
        operator.runs("topic create strict -p 1 -r 3 -c max.message.bytes=1000");
        operator.runs("topic create typed -p 1 -r 3 -c value.schema.validation=id");
        String path = "/topics/strict/records";
        String huge = "x".repeat((16 << 20) + 1);

        curl(1).with("-H", JSON)
                .post("/topics/strict", "{\"records\":[{\"value\":1},")
                .assertIs(400, "malformed");
        curl(1).with("-H", "Origin: https://example.com").post(path, "x").assertIs(403, "web pages");
        curl(1).with("-H", "Host: example.com").get("/topics").assertIs(403, "console.allowed.hosts");
        curl(1).post(path + "?split=lines", "fine\n" + "x".repeat(2_000)).assertIs(413, "RECORD_TOO_LARGE");
        curl(1).post(path, huge).assertIs(413, "16777216 bytes");
        curl(1).with("-H", "Expect:").post(path, huge).assertIs(413, "16777216 bytes");
        Eventually.holds(Operator.WAIT, "the registry has judged the record", () -> {
            Curl.Answer answer = curl(1).post("/topics/typed/records", "no schema");
            if (answer.status() != 503) {
                answer.assertIs(400, "schema");
            }
            return answer.status() == 400;
        });

        assertThat(values("strict")).isEmpty();
        assertThat(values("typed")).isEmpty();
    }

    @Test
    void jsonIsEncodedForATopicThatValidatesSchemas(@TempDir Path directory) throws Exception {
        operator.runs("topic create cups -p 1 -r 3 -c value.schema.validation=payload");
        Path schema =
                Files.writeString(directory.resolve("cups.json"), "{\"type\":\"object\",\"required\":[\"cups\"]}");
        operator.runs("schema register cups-value " + schema + " --type json");
        String path = "/topics/cups/records?split=elements";
        String body = "[{\"cups\":2},{\"mugs\":1}]";

        curl(1).post(path, body).assertIs(400, "schema=cups-value");
        curl(2).post(path + "&schema=absent", body).assertIs(404, "UNKNOWN_SCHEMA");
        curl(2).post(path + "&schema=cups-value@1", body).assertIs(400, "record 1: its value does not fit");
        curl(3).post(path + "&schema=cups-value&on_error=skip", body).assertIs(200, "\"skipped\":1", "\"offset\":0");

        Path proto = Files.writeString(directory.resolve("cup.proto"), "syntax = \"proto3\"; message Cup {}");
        operator.runs("schema register cup " + proto + " --type protobuf");
        curl(1).post(path + "&schema=cup&message_type=Mug&on_error=skip", "{}").assertIs(400, "no message type 'Mug'");
    }

    /** The lines have 20 MB, so they fit no single request, and one is larger than the topic allows. */
    @Test
    void aShipperDeliversABacklogThatHasAnOversizedLine(@TempDir Path directory) throws Exception {
        operator.runs("topic create backlog -p 1 -r 3");
        List<String> fitting = IntStream.range(0, 2_000)
                .mapToObj(n -> n + " " + "x".repeat(n < 500 ? 40_000 : 100))
                .toList();
        List<String> backlog = new ArrayList<>(fitting);
        backlog.add(50, "x".repeat(1_100_000));

        try (SyslogNg shipper = new SyslogNg(directory, List.of(curl(1).url(), curl(1).url()), "backlog", backlog)) {
            shipper.append(List.of("last"));
            Eventually.holds(
                    Operator.WAIT,
                    "the last line has arrived",
                    () -> curl(2).get("/topics/backlog/partitions/0/records?offset=" + fitting.size())
                            .body()
                            .contains("\"last\""));
        }

        List<String> stored = values("backlog");
        assertThat(stored.size()).isEqualTo(fitting.size() + 1);
        assertThat(stored.subList(0, fitting.size()).equals(fitting))
                .as("each line is stored once")
                .isTrue();
        assertThat(new Curl("http://" + brokers.httpAddress(1), List.of())
                        .get("/metrics")
                        .body())
                .contains("lograft_rest_skipped_records_total{topic=\"backlog\",error=\"RECORD_TOO_LARGE\"} 1");
    }

    @Test
    void theLargestRequestIsWrittenInOrder() throws Exception {
        operator.runs("topic create bulk -p 1 -r 3");
        List<String> lines =
                IntStream.range(0, 100_000).mapToObj("%0166d"::formatted).toList();

        curl(2).post("/topics/bulk/records?split=lines", String.join("\n", lines))
                .assertIs(200, "\"offset\":99999}");

        assertThat(values("bulk")).isEqualTo(lines);
    }

    @Test
    void aRecordOfAQueueIsSettledAtAnotherBroker() throws Exception {
        operator.runs("topic create jobs -p 1 -r 3");
        operator.runs("queue create workers --topic jobs");
        curl(1).post("/topics/jobs/records", "{\"job\":1}").assertIs(200);
        String receive = "/queues/workers/receive?timeout=30000";

        String first = curl(1).post(receive, "").field("receipt");
        settle(2, first, "retry&pause_ms=0").assertIs(200);
        Curl.Answer second = curl(2).post(receive, "");
        second.assertIs(200, "\"attempt\":2", "\"value\":{\"job\":1}");

        settle(3, first, "ack").assertIs(409, "LEASE_LOST");
        settle(3, second.field("receipt"), "ack").assertIs(200);
        curl(3).post("/queues/workers/receive?timeout=500", "").assertIs(204);
    }

    private Curl.Answer settle(int id, String receipt, String action) throws Exception {
        return curl(id).post("/queues/workers/settle?action=" + action, "{\"receipt\":\"" + receipt + "\"}");
    }

    /** The last test, so that no other waits for the broker's restart. */
    @Test
    @Order(Integer.MAX_VALUE)
    void nothingAcknowledgedIsLostWhenABrokerIsKilled(@TempDir Path directory) throws Exception {
        operator.runs("topic create by-curl -p 3 -r 3");
        operator.runs("topic create by-shipper -p 3 -r 3");
        int victim = leaderOf("by-curl");
        List<Integer> order = new ArrayList<>(brokers.ids());
        order.sort((left, right) -> Boolean.compare(right == victim, left == victim));
        List<String> urls = order.stream().map(id -> curl(id).url()).toList();
        List<String> all = new ArrayList<>();

        try (SyslogNg shipper = new SyslogNg(directory, urls, "by-shipper", List.of());
                ExecutorService killer = Executors.newSingleThreadExecutor()) {
            for (int round = 0; round < ROUNDS; round++) {
                List<String> lines = IntStream.range(round * LINES, (round + 1) * LINES)
                        .mapToObj(n -> "line " + n)
                        .toList();
                if (round == ROUNDS / 2) {
                    awaitShipped(all);
                    killer.execute(() -> brokers.kill(List.of(victim)));
                }
                shipper.append(lines);
                postUntilAcknowledged(order, all.size() + 1, lines);
                all.addAll(lines);
            }
            awaitShipped(all);
        }

        assertThat(brokers.isAlive(victim)).isFalse();
        assertThat(values("by-curl")).hasSameSizeAs(all).containsAll(all);
    }

    private int leaderOf(String topic) {
        try (Lograft cluster = Lograft.connect(brokers.bootstrap())) {
            return cluster.admin().describeTopic(topic).partitions().getFirst().leader();
        }
    }

    private void postUntilAcknowledged(List<Integer> ids, int sequence, List<String> lines) {
        String path = "/topics/by-curl/records?split=lines&producer=curl&sequence=" + sequence;
        Eventually.holds(Operator.WAIT, "a broker has acknowledged sequence " + sequence, () -> {
            for (int id : ids) {
                Curl.Answer answer = curl(id).post(path, String.join("\n", lines));
                assertThat(answer.status()).as(answer.body()).isIn(0, 200, 503);
                if (answer.status() == 200) {
                    return true;
                }
            }
            return false;
        });
    }

    /** The shipper names no producer, so it may write a line twice. */
    private void awaitShipped(List<String> lines) {
        Eventually.holds(
                Operator.WAIT,
                "the shipper's lines have arrived",
                () -> Set.copyOf(values("by-shipper")).equals(Set.copyOf(lines)));
    }

    private List<String> values(String topic) {
        return operator.runs("consume " + topic + " --from-beginning --until-end")
                .lines()
                .toList();
    }

    private Curl curl(int id) {
        return Curl.at(brokers, id);
    }
}
