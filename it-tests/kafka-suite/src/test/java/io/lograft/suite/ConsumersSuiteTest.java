package io.lograft.suite;

import org.junit.jupiter.api.Tag;

/** Kafka's own tests of its plain consumer. */
@Tag("kafka-suite")
class ConsumersSuiteTest extends KafkaSuite {
    ConsumersSuiteTest() {
        super(KafkaTests.Subject.CONSUMERS);
    }
}
