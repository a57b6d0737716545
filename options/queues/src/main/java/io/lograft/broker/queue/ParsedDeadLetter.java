package io.lograft.broker.queue;

/**
 * A record that was read from a queue's dead-letter topic for redelivery (a redrive), with the location of the original
 * record as parsed from its headers.
 *
 * @param position the position in the dead-letter topic
 * @param topic the name that the source topic had when the record was dead-lettered
 */
public record ParsedDeadLetter(DeadLetterPosition position, String topic, int partition, DeadRecordReference record) {}
