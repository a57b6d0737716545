/**
 * {@code produce}: writes the lines of standard input to a topic, as text, as JSON records, or encoded by a schema.
 * {@link io.lograft.cli.produce.ProduceCommand} is the entry. Uses the public SDK.
 */
package io.lograft.cli.produce;
