/**
 * Keeps the schema registry's state in the internal topic {@code __schemas}, and a copy of it in each broker's memory.
 *
 * <p>Start at {@link io.lograft.broker.schema.store.SchemaRegistryStore}. It reaches the log through the port
 * {@code SchemaLog}: {@code SchemaLogGrpcClient} calls the topic's leader, where {@code SchemaLogLeaderServiceApi}
 * serves. {@code SchemaRegistryRecordCodec} has the format of the records.
 *
 * <p>The calls block, and are meant for virtual threads.
 */
package io.lograft.broker.schema.store;
