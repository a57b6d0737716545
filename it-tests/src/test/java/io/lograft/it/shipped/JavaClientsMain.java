package io.lograft.it.shipped;

import io.lograft.client.Consumer;
import io.lograft.client.ConsumerRecord;
import io.lograft.client.Lograft;
import io.lograft.client.Producer;
import io.lograft.client.ProducerRecord;
import java.io.Reader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Properties;
import java.util.UUID;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

/** Writes to three partitions through each broker, and prints what a group reads back there: {@code sdk|kafka TOPIC ADDRESS…}. */
public final class JavaClientsMain {
    private static final int PARTITIONS = 3;
    private static final Duration POLL = Duration.ofSeconds(1);

    private JavaClientsMain() {}

    public static void main(String[] arguments) throws Exception {
        String topic = arguments[1];
        for (String address : List.of(arguments).subList(2, arguments.length)) {
            String value = UUID.randomUUID().toString();
            List<Integer> read =
                    arguments[0].equals("sdk") ? bySdk(address, topic, value) : byKafka(address, topic, value);
            System.out.println(read.stream().sorted().toList());
        }
    }

    private static List<Integer> bySdk(String address, String topic, String value) {
        List<Integer> read = new ArrayList<>();
        try (Lograft cluster = Lograft.connect(address)) {
            Producer producer = cluster.producer();
            for (int partition = 0; partition < PARTITIONS; partition++) {
                producer.send(ProducerRecord.of(topic, value).withPartition(partition))
                        .join();
            }
            Consumer consumer = cluster.consumer(value).subscribe(topic);
            while (read.size() < PARTITIONS) {
                for (ConsumerRecord record : consumer.poll(POLL)) {
                    if (record.valueText().equals(value)) {
                        read.add(record.partition());
                    }
                }
            }
        }
        return read;
    }

    private static List<Integer> byKafka(String address, String topic, String value) throws Exception {
        Properties settings = new Properties();
        String security = System.getenv("LOGRAFT_SECURITY");
        if (security != null) {
            try (Reader file = Files.newBufferedReader(Path.of(security, "client.properties"))) {
                settings.load(file);
            }
        }
        settings.setProperty("bootstrap.servers", address);
        try (var producer = new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer())) {
            for (int partition = 0; partition < PARTITIONS; partition++) {
                producer.send(new org.apache.kafka.clients.producer.ProducerRecord<>(topic, partition, null, value))
                        .get();
            }
        }
        settings.setProperty("group.id", value);
        settings.setProperty("auto.offset.reset", "earliest");
        List<Integer> read = new ArrayList<>();
        try (var consumer = new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer())) {
            consumer.subscribe(List.of(topic));
            while (read.size() < PARTITIONS) {
                for (var record : consumer.poll(POLL)) {
                    if (record.value().equals(value)) {
                        read.add(record.partition());
                    }
                }
            }
        }
        return read;
    }
}
