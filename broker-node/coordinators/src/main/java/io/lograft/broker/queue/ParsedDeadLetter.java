package io.lograft.broker.queue;

/**
 * A dead letter that a redrive has read from the dead-letter topic, with the source that its headers name.
 *
 * @param position the position of the dead letter itself
 * @param topic the source topic's name when the record died
 */
public record ParsedDeadLetter(DeadLetterPosition position, String topic, int partition, DeadRecordReference record) {}
