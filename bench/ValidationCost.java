import io.lograft.broker.schema.RecordEncoder;
import io.lograft.client.Lograft;
import io.lograft.client.NewTopic;
import io.lograft.client.Producer;
import io.lograft.client.ProducerRecord;
import io.lograft.client.SchemaAdmin;
import io.lograft.model.SchemaDefinition;
import java.io.IOException;
import java.util.List;

/** For validation.sh: {@code BOOTSTRAP BROKER_PID RECORDS ROUNDS}. Prints what, figure and value, with tabs between. */
public final class ValidationCost {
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
