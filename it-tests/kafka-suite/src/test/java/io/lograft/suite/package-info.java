/**
 * Kafka's own integration tests against Lograft. They come from Maven Central as they are, and ask for a cluster through
 * Kafka's {@code ClusterInstance}; {@link io.lograft.suite.LograftContexts} hands in one of Lograft, whose brokers are
 * processes of their own. {@link io.lograft.suite.KafkaSuite} runs each method and compares with the list of those that
 * cannot pass.
 */
package io.lograft.suite;
