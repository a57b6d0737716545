/**
 * Decides what the scrub of a log directory reads next. The entry is {@link
 * io.lograft.broker.host.scrub.Scrub}. The package is pure, and {@code LogDirectoryScrubber} runs it as a task.
 */
package io.lograft.broker.host.scrub;
