package io.lograft.bench.cases;

import io.lograft.bench.cluster.BenchProcessUsage;
import io.lograft.bench.load.BenchClientAdapter;
import io.lograft.bench.load.BenchPayload;
import io.lograft.bench.load.MaxThroughputLoad;
import io.lograft.bench.load.SdkLoadDriver;
import io.lograft.bench.report.BenchSample;
import io.lograft.bench.run.BenchTrial;
import io.lograft.client.Producer;
import io.lograft.client.ProducerRecord;
import io.lograft.client.SchemaAdmin;
import io.lograft.model.SchemaDefinition;
import io.lograft.model.SchemaReference;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** The benchmark cases that measure the brokers' CPU time for schema validation. Each record has 100 bytes. */
final class SchemaValidationBenchmarks {
    private static final String VALIDATION = "value.schema.validation";
    private static final int BATCH_RECORDS = 100;
    private static final String ORDER = """
            {"type": "record", "name": "Order", "fields": [
              {"name": "id", "type": "long"}, {"name": "customer", "type": "string"}, {"name": "city", "type": "string"},
              {"name": "total", "type": "double"}, {"name": "items", "type": {"type": "array", "items": "string"}}]}""";

    private SchemaValidationBenchmarks() {}

    static void avro(BenchTrial trial, String mode) throws Exception {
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
                trial.closeAtEnd(trial.driver().writer(topic, BenchClientAdapter.Batching.LARGE));
        int count = trial.options().scaled(trial.options().number("RECORDS", 2_000_000));
        trial.meter(() -> MaxThroughputLoad.write(writer, payload::value, count, Duration.ofDays(1)));
    }

    private static void putText(ByteBuffer buffer, String text) {
        buffer.put((byte) (2 * text.length())).put(text.getBytes(StandardCharsets.UTF_8));
    }

    /** Each topic has its own schema, which imports one file of 200 KB. Keys are not validated, which is the baseline. */
    static void protobuf(BenchTrial trial, int topicCount) throws Exception {
        SchemaAdmin schemas = schemas(trial);
        String common = IntStream.range(0, 200)
                .mapToObj(type -> "message C" + type + " { optional string a = 1; } // " + "word ".repeat(190) + "\n")
                .collect(Collectors.joining());
        schemas.register("common.proto", SchemaDefinition.of("PROTOBUF", common));
        List<ProducerRecord> values = new ArrayList<>();
        while (values.size() < trial.options().scaled(topicCount)) {
            String topic = trial.newTopic(1, Map.of(VALIDATION, "payload"));
            SchemaDefinition schema = SchemaDefinition.of(
                            "PROTOBUF", "import 'common.proto'; message M" + values.size() + " { optional C0 c = 1; }")
                    .withReferences(List.of(new SchemaReference("common.proto", "common.proto", 1)));
            int id = schemas.register(topic + "-value", schema).id();
            // The message index, and a string of 90 bytes within the field.
            values.add(ProducerRecord.of(
                    topic,
                    ByteBuffer.allocate(100)
                            .put((byte) 0)
                            .putInt(id)
                            .put(new byte[] {0, 10, 92, 10, 90})
                            .array()));
        }
        List<ProducerRecord> keys = values.stream()
                .map(each -> ProducerRecord.of(each.topic(), each.value(), null))
                .toList();
        Producer producer = ((SdkLoadDriver) trial.driver()).cluster().producer();
        int batches = trial.options().scaled(4_000);
        writeInTurn(producer, values, batches);
        for (boolean isValidated : List.of(false, true)) {
            BenchProcessUsage before = BenchProcessUsage.of(trial.brokers().pids());
            writeInTurn(producer, isValidated ? values : keys, batches);
            double micros = (double)
                    BenchProcessUsage.of(trial.brokers().pids()).since(before).workMicros();
            trial.figure(
                    (isValidated ? "payload: " : "not validated: ") + BenchSample.BROKER_CPU,
                    micros / batches / BATCH_RECORDS);
        }
    }

    /** Writes batches to the topics in turn, with eight in flight however many topics there are. */
    private static void writeInTurn(Producer producer, List<ProducerRecord> records, int batches) {
        List<CompletableFuture<?>> sent = new ArrayList<>();
        for (int batch = 1; batch <= batches; batch++) {
            for (int count = 0; count < BATCH_RECORDS; count++) {
                sent.add(producer.send(records.get(batch % records.size())));
            }
            if (batch % 8 == 0 || batch == batches) {
                sent.forEach(CompletableFuture::join);
                sent.clear();
            }
        }
    }

    private static SchemaAdmin schemas(BenchTrial trial) throws Exception {
        return ((SdkLoadDriver) trial.driver()).cluster().admin().schemas();
    }
}
