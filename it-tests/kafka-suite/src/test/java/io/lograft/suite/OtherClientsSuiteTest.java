package io.lograft.suite;

import org.junit.jupiter.api.Tag;

/** Kafka's own tests of producers, transactions, share consumers, the admin client, and consumers that lose a broker. */
@Tag("kafka-suite")
class OtherClientsSuiteTest extends KafkaSuite {
    OtherClientsSuiteTest() {
        super(KafkaTests.Subject.OTHER_CLIENTS);
    }
}
