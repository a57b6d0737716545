/**
 * Applies a topic's rules to the batches that clients send.
 *
 * <p>{@link io.lograft.broker.validation.ProduceRules} are a topic's settings, {@link
 * io.lograft.broker.validation.ProduceCheck} carries them out: checks every record, and changes the codec where the topic
 * has another one. The check can take a while for compressed batches, so it is no work for a partition's loop.
 *
 * <p>Pure: bytes and a time in, a verdict out. Uses {@code record} and the model.
 */
package io.lograft.broker.validation;
