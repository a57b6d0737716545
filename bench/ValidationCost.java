import io.lograft.broker.schema.RecordEncoder;
import io.lograft.client.Lograft;
import io.lograft.client.NewTopic;
import io.lograft.client.Producer;
import io.lograft.client.ProducerRecord;
import io.lograft.client.SchemaAdmin;
import io.lograft.model.SchemaDefinition;
import io.lograft.model.SchemaReference;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** For validation.sh: {@code BOOTSTRAP BROKER_PID RECORDS ROUNDS}. Prints what, figure and value, with tabs between. */
public final class ValidationCost {
    private static final int TOPICS = 1_000;
    private static final int BATCHES = 4_000;
    private static final int BATCH_RECORDS = 100;

    private static final String SCHEMA = """
            {"type": "record", "name": "Order", "fields": [
              {"name": "id", "type": "long"}, {"name": "customer", "type": "string"}, {"name": "city", "type": "string"},
              {"name": "total", "type": "double"}, {"name": "items", "type": {"type": "array", "items": "string"}}]}""";

    /** It has 100 bytes when it is encoded. */
    private static final String ORDER = """
            {"id": 1234567, "customer": "customer-0123456789-0123456789-01", "city": "Amsterdam", "total": 12.5,
             "items": ["item-000001", "item-000002", "item-000003"]}""";

    public static void main(String[] arguments) throws IOException {
        ProcessHandle broker = ProcessHandle.of(Long.parseLong(arguments[1])).orElseThrow();
        int records = Integer.parseInt(arguments[2]);
        try (Lograft cluster = Lograft.connect(arguments[0])) {
            for (int round = 0; round <= Integer.parseInt(arguments[3]); round++) {
                for (String validation : List.of("none", "id", "payload")) {
                    String topic = validation + "-" + round;
                    byte[] value = prepare(cluster, topic, validation);
                    long brokerNs = cpuNs(broker);
                    long producerNs = cpuNs(ProcessHandle.current());
                    write(cluster, topic, value, records);
                    if (round > 0) {
                        print(validation, "broker", (cpuNs(broker) - brokerNs) / records);
                        print(validation, "producer", (cpuNs(ProcessHandle.current()) - producerNs) / records);
                    }
                    cluster.admin().deleteTopic(topic);
                }
            }
            manyTopics(cluster, broker);
        }
    }

    /** Each topic has its own schema, which imports one file of 200 KB. A key is not validated, which gives the baseline. */
    private static void manyTopics(Lograft cluster, ProcessHandle broker) {
        SchemaAdmin schemas = cluster.admin().schemas();
        String common = IntStream.range(0, 200)
                .mapToObj(type -> "message C" + type + " { optional string a = 1; } // " + "word ".repeat(190) + "\n")
                .collect(Collectors.joining());
        schemas.register("common.proto", SchemaDefinition.of("PROTOBUF", common));
        List<byte[]> values = IntStream.range(0, TOPICS)
                .parallel()
                .mapToObj(topic -> prepareImporting(cluster, topic))
                .toList();
        try (Producer producer = cluster.producer()) {
            writeInTurn(producer, values, true);
            for (int count : List.of(8, TOPICS)) {
                for (boolean isValidated : List.of(false, true)) {
                    long brokerNs = cpuNs(broker);
                    writeInTurn(producer, values.subList(0, count), isValidated);
                    String what = (isValidated ? "payload, " : "none, ") + count + " topics";
                    print(what, "broker", (cpuNs(broker) - brokerNs) / (BATCHES * BATCH_RECORDS));
                }
            }
        }
    }

    private static byte[] prepareImporting(Lograft cluster, int topic) {
        cluster.admin().createTopic(NewTopic.of("t" + topic).withConfig("value.schema.validation", "payload"));
        SchemaDefinition schema = SchemaDefinition.of(
                        "PROTOBUF", "import 'common.proto'; message M" + topic + " { optional C0 c = 1; }")
                .withReferences(List.of(new SchemaReference("common.proto", "common.proto", 1)));
        int id = cluster.admin().schemas().register("t" + topic + "-value", schema).id();
        // The message index, and a string of 90 bytes within the field.
        return ByteBuffer.allocate(100).put((byte) 0).putInt(id).put(new byte[] {0, 10, 92, 10, 90}).array();
    }

    /** Eight batches are on their way at a time, however many topics there are. */
    private static void writeInTurn(Producer producer, List<byte[]> values, boolean isValidated) {
        List<CompletableFuture<?>> sent = new ArrayList<>();
        for (int batch = 1; batch <= BATCHES; batch++) {
            int topic = batch % values.size();
            byte[] bytes = values.get(topic);
            ProducerRecord record = ProducerRecord.of("t" + topic, isValidated ? null : bytes, isValidated ? bytes : null);
            for (int count = 0; count < BATCH_RECORDS; count++) {
                sent.add(producer.send(record));
            }
            if (batch % 8 == 0) {
                sent.forEach(CompletableFuture::join);
                sent.clear();
            }
        }
    }

    private static byte[] prepare(Lograft cluster, String topic, String validation) throws IOException {
        cluster.admin().createTopic(NewTopic.of(topic).withConfig("value.schema.validation", validation));
        SchemaAdmin schemas = cluster.admin().schemas();
        return RecordEncoder.of(schemas, schemas.register(topic + "-value", SchemaDefinition.of("AVRO", SCHEMA)), "")
                .encode(ORDER);
    }

    private static void write(Lograft cluster, String topic, byte[] value, int records) {
        try (Producer producer = cluster.producer()) {
            for (int sent = 1; sent < records; sent++) {
                producer.send(ProducerRecord.of(topic, value), (written, failure) -> {});
            }
            long lastOffset = producer.send(ProducerRecord.of(topic, value)).join().offset();
            if (lastOffset != records - 1) {
                throw new IllegalStateException("only " + (lastOffset + 1) + " records were written");
            }
        }
    }

    private static long cpuNs(ProcessHandle process) {
        return process.info().totalCpuDuration().orElseThrow().toNanos();
    }

    private static void print(String validation, String process, long nanos) {
        System.out.println(validation + "\tns of CPU for each record, " + process + "\t" + nanos);
    }
}
