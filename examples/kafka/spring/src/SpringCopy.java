import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.kafka.annotation.KafkaListener;
import org.springframework.kafka.core.KafkaTemplate;

/**
 * Copies each record of a topic to another topic exactly once, with Spring Boot, until it is stopped. The settings in
 * application.properties make that so. Arguments: --input=TOPIC --output=TOPIC.
 */
@EnableAutoConfiguration
public class SpringCopy {
    private final KafkaTemplate<String, String> template;
    private final String output;

    SpringCopy(KafkaTemplate<String, String> template, @Value("${output}") String output) {
        this.template = template;
        this.output = output;
    }

    public static void main(String[] arguments) {
        SpringApplication.run(SpringCopy.class, arguments);
    }

    /** Spring calls this inside a transaction, and adds the record's offset to that transaction. */
    @KafkaListener(topics = "${input}")
    void copy(ConsumerRecord<String, String> record) {
        template.send(output, record.key(), record.value());
    }
}
