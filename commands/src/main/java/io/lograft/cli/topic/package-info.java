/**
 * {@code topic …}: creates, describes, alters and deletes topics, and elects their leaders. {@link
 * io.lograft.cli.topic.TopicCommand} is the entry. Runs on the main thread; uses the public SDK only.
 */
package io.lograft.cli.topic;
