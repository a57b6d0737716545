package io.lograft.bench.wide;

import static io.lograft.bench.wide.WideRow.CALLS;
import static io.lograft.bench.wide.WideRow.RECORDS;
import static io.lograft.bench.wide.WideRow.own;

import io.lograft.bench.load.BenchClientAdapter;
import io.lograft.bench.load.BenchPayload;
import io.lograft.bench.load.MaxThroughputLoad;
import io.lograft.bench.run.BenchTrial;
import io.lograft.client.Producer;
import io.lograft.client.ProducerRecord;
import io.lograft.client.SchemaAdmin;
import io.lograft.model.SchemaDefinition;
import io.lograft.model.SchemaReference;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** The rows for the schema registry, and for the validation of records, each of which has 100 bytes. */
final class SchemaRows {
    private static final String VALIDATION = "value.schema.validation";
    private static final int BATCH_RECORDS = 100;
    private static final String ORDER = """
            {"type": "record", "name": "Order", "fields": [
              {"name": "id", "type": "long"}, {"name": "customer", "type": "string"}, {"name": "city", "type": "string"},
              {"name": "total", "type": "double"}, {"name": "items", "type": {"type": "array", "items": "string"}}]}""";
    private static final String FIELDS = IntStream.range(0, 20)
            .mapToObj(i -> "{'name':'f" + i + "','type':['null','string'],'default':null}")
            .collect(Collectors.joining(","));
    private static final String TYPE = "application/vnd.schemaregistry.v1+json";
    private static final String KNOWN = "/subjects/known-value/versions";

    private SchemaRows() {}

    static List<WideRow> all() {
        return List.of(
                own("reading a schema", CALLS, SchemaRows::read).beside("`/healthz`", SchemaRows::health),
                own("registering a known schema", CALLS, trial -> register(trial, () -> "known"))
                        .beside("reading one", SchemaRows::read),
                own("registering new schemas", CALLS, trial -> register(trial, trial::newName)),
                own("writes whose Avro id is validated", RECORDS, trial -> avro(trial, "id"))
                        .beside("no validation", trial -> avro(trial, "none")),
                own("writes whose Avro payload is validated", RECORDS, trial -> avro(trial, "payload"))
                        .beside("no validation", trial -> avro(trial, "none")),
                own(
                                "writes whose Protobuf payload is validated, in 200 topics",
                                RECORDS,
                                trial -> protobuf(trial, "payload"))
                        .beside("no validation", trial -> protobuf(trial, "none")));
    }

    private static void health(BenchTrial trial) throws Exception {
        HttpRows.repeat(trial, "http", 8, http -> {
            http.get("/healthz");
            return 1;
        });
    }

    private static void read(BenchTrial trial) throws Exception {
        String answer = trial.closeAtEnd(trial.lograft().connect("registry", 1))
                .post(KNOWN, TYPE, registration("known"))
                .text();
        String path = "/schemas/ids/" + answer.replaceAll("(?s).*\"id\": ?(\\d+).*", "$1");
        HttpRows.repeat(trial, "registry", 8, http -> {
            RowLoads.check(http.get(path).text().contains("f19"), "the response lacks the schema");
            return 1;
        });
    }

    /** Each serializer registers its schema when it starts, although the registry usually knows it. */
    private static void register(BenchTrial trial, Supplier<String> names) throws Exception {
        HttpRows.repeat(trial, "registry", 8, http -> {
            String name = names.get();
            http.post("/subjects/" + name + "-value/versions", TYPE, registration(name));
            return 1;
        });
    }

    /** Returns the body that registers an Avro schema of twenty fields. */
    private static byte[] registration(String name) {
        String schema = "{'type':'record','name':'" + name.replace('-', '_') + "','fields':[" + FIELDS + "]}";
        return ("{\"schema\":\"" + schema.replace("'", "\\\"") + "\"}").getBytes(StandardCharsets.UTF_8);
    }

    private static void avro(BenchTrial trial, String mode) throws Exception {
        String topic = trial.newTopic(1, Map.of(VALIDATION, mode));
        int id = schemas(trial)
                .register(topic + "-value", SchemaDefinition.of("AVRO", ORDER))
                .id();
        // Avro writes a number or length below 64 as one byte with twice its value.
        ByteBuffer order = ByteBuffer.allocate(100).put((byte) 0).putInt(id).put((byte) 14);
        putText(order, "customer-0123456789-0123456789-0123456");
        putText(order, "Lisbon");
        order.putLong(0).put((byte) 6);
        Stream.of("item-0000001", "item-0000002", "item-000003").forEach(item -> putText(order, item));
        BenchPayload payload = BenchPayload.repeating(order.put((byte) 0).array());
        BenchClientAdapter.Writer writer =
                trial.closeAtEnd(trial.kafkaClient().writer(topic, BenchClientAdapter.Batching.LARGE));
        writer.sendAndWait(payload.value(0));
        trial.meter(
                () -> MaxThroughputLoad.write(writer, payload::value, Integer.MAX_VALUE, RowLoads.roundTime(trial)));
    }

    private static void putText(ByteBuffer buffer, String text) {
        buffer.put((byte) (2 * text.length())).put(text.getBytes(StandardCharsets.UTF_8));
    }

    /** Each topic has its own schema, which imports one file of 200 KB. Eight threads write batches to any of them. */
    private static void protobuf(BenchTrial trial, String mode) throws Exception {
        List<String> topics =
                RowFixtures.names("protobuf-" + mode + "-", trial.options().scaled(200));
        if (!trial.brokers().topics().names().containsAll(topics)) {
            trial.brokers().topics().create(topics, 1, Map.of(VALIDATION, mode));
        }
        SchemaAdmin schemas = schemas(trial);
        String common = IntStream.range(0, 200)
                .mapToObj(type -> "message C" + type + " { optional string a = 1; } // " + "word ".repeat(190) + "\n")
                .collect(Collectors.joining());
        schemas.register("common.proto", SchemaDefinition.of("PROTOBUF", common));
        List<ProducerRecord> records = new ArrayList<>();
        for (String topic : topics) {
            SchemaDefinition schema = SchemaDefinition.of(
                            "PROTOBUF", "import 'common.proto'; message M" + records.size() + " { optional C0 c = 1; }")
                    .withReferences(List.of(new SchemaReference("common.proto", "common.proto", 1)));
            int id = schemas.register(topic + "-value", schema).id();
            // The message index, and a string of 90 bytes within the field.
            records.add(ProducerRecord.of(
                    topic,
                    ByteBuffer.allocate(100)
                            .put((byte) 0)
                            .putInt(id)
                            .put(new byte[] {0, 10, 92, 10, 90})
                            .array()));
        }
        Producer producer = RowClients.sdk(trial).producer();
        RowLoads.repeat(trial, 8, _ -> () -> {
            ProducerRecord record = records.get(ThreadLocalRandom.current().nextInt(records.size()));
            Stream.generate(() -> producer.send(record))
                    .limit(BATCH_RECORDS)
                    .toList()
                    .forEach(CompletableFuture::join);
            return BATCH_RECORDS;
        });
    }

    private static SchemaAdmin schemas(BenchTrial trial) throws Exception {
        return RowClients.sdk(trial).admin().schemas();
    }
}
