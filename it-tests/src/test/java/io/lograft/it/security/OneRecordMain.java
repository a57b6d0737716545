package io.lograft.it.security;

import java.util.HashMap;
import java.util.Map;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;
import org.apache.kafka.common.utils.Utils;

/** Writes one record by whichever version of Kafka's client is on the class path. Arguments: settings, address, topic, value. */
public final class OneRecordMain {
    private OneRecordMain() {}

    public static void main(String[] arguments) throws Exception {
        Map<String, Object> settings = new HashMap<>(Utils.propsToStringMap(Utils.loadProps(arguments[0])));
        settings.put("bootstrap.servers", arguments[1]);
        write(settings, arguments[2], arguments[3]);
    }

    static void write(Map<String, Object> settings, String topic, String value) throws Exception {
        try (KafkaProducer<String, String> producer =
                new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer())) {
            producer.send(new ProducerRecord<>(topic, value)).get();
        }
    }
}
