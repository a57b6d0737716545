/**
 * {@code consume}: reads topics with or without a group, and decodes and prints their records. {@link
 * io.lograft.cli.consume.ConsumeCommand} is the entry. Uses the public SDK.
 */
package io.lograft.cli.consume;
