/**
 * Validates produced batches against their topic's rules.
 *
 * <p>{@link io.lograft.broker.validation.ProduceRules} holds a topic's settings.
 * {@link io.lograft.broker.validation.ProducedBatchValidator} applies them: it checks every record, and recompresses
 * the batch if the topic has another codec. That can be slow for compressed batches, so it does not run on a partition
 * loop.
 *
 * <p>Pure: takes bytes and a time, and returns a result. Uses {@code record} and the model.
 */
package io.lograft.broker.validation;
