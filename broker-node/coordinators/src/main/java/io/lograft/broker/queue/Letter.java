package io.lograft.broker.queue;

/**
 * A dead letter as a redrive reads it from its topic.
 *
 * @param place of the letter itself
 * @param topic the name that its record's topic had when the record died
 */
public record Letter(LetterPlace place, String topic, int partition, DeadRecord record) {}
