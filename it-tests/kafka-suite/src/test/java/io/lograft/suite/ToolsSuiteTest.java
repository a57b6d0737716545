package io.lograft.suite;

import org.junit.jupiter.api.Tag;

/** Kafka's own tests of its command-line tools. */
@Tag("kafka-suite")
@Tag("long")
class ToolsSuiteTest extends KafkaSuite {
    ToolsSuiteTest() {
        super(KafkaTests.Subject.TOOLS);
    }
}
